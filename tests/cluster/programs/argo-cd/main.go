// The two parts of Argo CD that sync and prune an application, as subcommands.
package main

import (
	"os"

	controller "github.com/argoproj/argo-cd/v3/cmd/argocd-application-controller/commands"
	repositories "github.com/argoproj/argo-cd/v3/cmd/argocd-repo-server/commands"
	"github.com/spf13/cobra"
)

func main() {
	root := &cobra.Command{Use: "argo-cd"}
	root.AddCommand(controller.NewCommand(), repositories.NewCommand())
	if err := root.Execute(); err != nil {
		os.Exit(1)
	}
}
