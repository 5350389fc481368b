// Client writes to etcd 30 times a second for 18 s, and counts the writes that fail or take over a second. It confirms
// docs/findings/partitioned-member.md without any of reckon's code.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	_ "google.golang.org/grpc/balancer/leastrequest"
)

func main() {
	endpoints := flag.String("endpoints", "", "the nodes' URLs, separated by commas")
	choices := flag.Int("choices", 10, "the balancer's choiceCount; 0 keeps etcd's round robin")
	flag.Parse()
	if *endpoints == "" {
		log.Fatal("-endpoints is missing")
	}
	config := clientv3.Config{Endpoints: strings.Split(*endpoints, ",")}
	if *choices > 0 {
		const policy = `{"loadBalancingConfig": [{"least_request_experimental": {"choiceCount": %d}}]}`
		config.DialOptions = []grpc.DialOption{
			grpc.WithDisableServiceConfig(),
			grpc.WithDefaultServiceConfig(fmt.Sprintf(policy, *choices)),
		}
	}
	client, err := clientv3.New(config)
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()

	const rate, total = 30, 18 * 30
	var missed atomic.Int64
	var writes sync.WaitGroup
	ticks := time.Tick(time.Second / rate)
	for range total {
		due := <-ticks
		writes.Go(func() {
			ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
			defer cancel()
			if _, err := client.Put(ctx, "least-request-client", "x"); err != nil || time.Since(due) > time.Second {
				missed.Add(1)
			}
		})
	}
	writes.Wait()
	fmt.Printf("choiceCount %d: %d of %d writes failed or took over 1 s\n", *choices, missed.Load(), total)
}
