// The Go client of docs/applications.md. Prints the value of one key every second.
package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func main() {
	read := func(name string) string { return string(must(os.ReadFile("/etcd/" + name))) }
	files := transport.TLSInfo{TrustedCAFile: "/etcd/ca.crt", CertFile: "/etcd/tls.crt", KeyFile: "/etcd/tls.key"}
	client := must(clientv3.New(clientv3.Config{
		Endpoints:            []string{read("uri")},
		TLS:                  must(files.ClientConfig()),
		DialKeepAliveTime:    30 * time.Second,
		DialKeepAliveTimeout: 10 * time.Second,
	}))
	for range time.Tick(time.Second) {
		ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
		fmt.Println(client.Get(ctx, "/app/round"))
		cancel()
	}
}
