// Usage: start IMAGE [CLUSTER_ID]. Starts the image, and runs check.sh against it.
package main

import (
	"context"
	"os"
	"os/exec"

	"github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/modules/kafka"
)

func main() {
	ctx := context.Background()
	var options []testcontainers.ContainerCustomizer
	if len(os.Args) > 2 {
		options = append(options, kafka.WithClusterID(os.Args[2]))
	}
	container, err := kafka.Run(ctx, os.Args[1], options...)
	defer testcontainers.TerminateContainer(container)
	must(err)
	brokers, err := container.Brokers(ctx)
	must(err)
	check := exec.Command("sh", "check.sh", brokers[0])
	check.Stdout, check.Stderr = os.Stdout, os.Stderr
	must(check.Run())
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
