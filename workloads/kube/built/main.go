// Command built prints the version of Kubernetes that reckon's tests run, and the directory with its programs, on a
// line each. It builds them into the user's cache if they are not there, as a run does.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"

	"github.com/reckon-bench/reckon/workloads/kube"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	version, dir, err := kube.Build(ctx, kube.Tested, os.Stderr)
	stop()
	if err != nil {
		log.Fatal(err)
	}
	fmt.Printf("%s\n%s\n", version, dir)
}
