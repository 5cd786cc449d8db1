// Fills an etcd cluster with random values, until it has enough keys or its quota is reached.
// Prints how many keys were acknowledged, and NOSPACE if that is what ended it. With a rate, it then
// prints the median latency in microseconds.
package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"flag"
	"fmt"
	"log"
	"net"
	"net/url"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/client/pkg/v3/transport"
	etcd "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
)

const patience = time.Minute

var (
	endpoint = flag.String("endpoint", "", "the URL of one member")
	folder   = flag.String("certificates", "", "a folder with ca.crt, tls.crt and tls.key; none for plain HTTP")
	name     = flag.String("server-name", "", "a name in the members' certificate")
	prefix   = flag.String("prefix", "fill", "what every key starts with")
	keys     = flag.Int64("keys", 1<<62, "how many keys to write")
	size     = flag.Int("size", 100_000, "the bytes in each value")
	batch    = flag.Int64("batch", 1, "the keys in each transaction")
	writers  = flag.Int("writers", 4, "how many transactions may be under way")
	rate     = flag.Int64("rate", 0, "the keys in each second; as many as possible by default")
)

func main() {
	flag.Parse()
	client, err := connect()
	if err != nil {
		log.Fatal(err)
	}
	var claimed, acknowledged atomic.Int64
	var full atomic.Bool
	var group sync.WaitGroup
	var lock sync.Mutex
	var latencies []time.Duration
	began := time.Now()
	for range *writers {
		group.Go(func() {
			for !full.Load() {
				first := claimed.Add(*batch) - *batch
				count := min(*batch, *keys-first)
				if count <= 0 {
					return
				}
				if *rate > 0 {
					time.Sleep(time.Until(began.Add(time.Duration(first) * time.Second / time.Duration(*rate))))
				}
				sent := time.Now()
				switch err := write(client, first, count); {
				case err == nil:
					took := time.Since(sent)
					lock.Lock()
					latencies = append(latencies, took)
					lock.Unlock()
					acknowledged.Add(count)
				case errors.Is(err, rpctypes.ErrNoSpace):
					full.Store(true)
				default:
					log.Fatalf("after %d keys: %v", acknowledged.Load(), err)
				}
			}
		})
	}
	group.Wait()
	fmt.Println(acknowledged.Load())
	if full.Load() {
		fmt.Println("NOSPACE")
	}
	if *rate > 0 && len(latencies) > 0 {
		slices.Sort(latencies)
		fmt.Println(latencies[len(latencies)/2].Microseconds())
	}
}

func connect() (*etcd.Client, error) {
	target, err := url.Parse(*endpoint)
	if err != nil {
		return nil, err
	}
	// The client checks the certificate against the host in its URL, which a pod's address is not in.
	address := target.Host
	target.Host = net.JoinHostPort(cmp.Or(*name, target.Hostname()), target.Port())
	dial := grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "tcp", address)
	})
	config := etcd.Config{Endpoints: []string{target.String()}, DialOptions: []grpc.DialOption{dial}, Logger: zap.NewNop()}
	if *folder != "" {
		file := func(name string) string { return filepath.Join(*folder, name) }
		files := transport.TLSInfo{TrustedCAFile: file("ca.crt"), CertFile: file("tls.crt"), KeyFile: file("tls.key")}
		if config.TLS, err = files.ClientConfig(); err != nil {
			return nil, err
		}
	}
	return etcd.New(config)
}

// A busy cluster may lose its leader, so a transaction is repeated for a while.
func write(client *etcd.Client, first, count int64) error {
	puts := make([]etcd.Op, count)
	value := make([]byte, *size)
	for i := range puts {
		rand.Read(value)
		puts[i] = etcd.OpPut(fmt.Sprintf("%s/%010d", *prefix, first+int64(i)), string(value))
	}
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	for {
		_, err := client.Txn(ctx).Then(puts...).Commit()
		if err == nil || errors.Is(err, rpctypes.ErrNoSpace) || ctx.Err() != nil {
			return err
		}
		time.Sleep(200 * time.Millisecond)
	}
}
