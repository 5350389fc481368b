// Command scheduler is a small service on etcd, to try the workload app with (docs/tasks/application.md). Each instance
// keeps a lease, and the one whose lease holds the key /scheduler/leader leads. All follow the jobs below
// /scheduler/jobs/. With --bug it makes a common mistake.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

const (
	leaderKey      = "/scheduler/leader"
	leaseTTL       = 2 * time.Second
	renewEvery     = 200 * time.Millisecond
	requestTimeout = 500 * time.Millisecond
)

// The values of --bug.
const (
	exits        = "exits"         // when its lease is lost
	neverRetries = "never-retries" // after its lease was lost, or its watch has ended
	skipsChanges = "skips-changes" // it watches again, but does not read what it has missed
	keepsLeading = "keeps-leading" // without a lease
)

type scheduler struct {
	etcd *clientv3.Client
	bug  string

	mu         sync.Mutex
	validUntil time.Time // the lease lasts at least until then
	elected    bool
}

func main() {
	endpoints := flag.String("etcd", os.Getenv("ETCDCTL_ENDPOINTS"), "etcd's URLs, separated by commas")
	listen := flag.String("listen", "localhost:8080", "the address of /healthz and /leader")
	bug := flag.String("bug", "", "a mistake to make: exits, never-retries, skips-changes or keeps-leading")
	flag.Parse()
	if !slices.Contains([]string{"", exits, neverRetries, skipsChanges, keepsLeading}, *bug) {
		log.Fatalf("unknown bug %q", *bug)
	}
	etcd, err := connect(strings.Split(*endpoints, ","))
	if err != nil {
		log.Fatal(err)
	}
	s := &scheduler{etcd: etcd, bug: *bug}
	go s.run()
	go s.followJobs()
	http.Handle("/healthz", answer(s.hasLease, "no lease"))
	http.Handle("/leader", answer(s.leads, "not the leader"))
	log.Fatal(http.ListenAndServe(*listen, nil))
}

// connect takes credentials from the variables of etcdctl.
func connect(endpoints []string) (*clientv3.Client, error) {
	config := clientv3.Config{
		Endpoints: endpoints, Logger: zap.NewNop(),
		Username: os.Getenv("ETCDCTL_USER"), Password: os.Getenv("ETCDCTL_PASSWORD"),
		DialKeepAliveTime: 10 * time.Second, DialKeepAliveTimeout: 3 * time.Second, // to notice a dead connection
	}
	if ca := os.Getenv("ETCDCTL_CACERT"); ca != "" {
		files := transport.TLSInfo{TrustedCAFile: ca, CertFile: os.Getenv("ETCDCTL_CERT"), KeyFile: os.Getenv("ETCDCTL_KEY")}
		var err error
		if config.TLS, err = files.ClientConfig(); err != nil {
			return nil, err
		}
	}
	return clientv3.New(config)
}

func answer(yes func() bool, otherwise string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		if !yes() {
			http.Error(w, otherwise, http.StatusServiceUnavailable)
		}
	}
}

func (s *scheduler) hasLease() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return time.Now().Before(s.validUntil)
}

func (s *scheduler) leads() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.elected && (time.Now().Before(s.validUntil) || s.bug == keepsLeading)
}

// run gets a new lease whenever the last one is lost.
func (s *scheduler) run() {
	for range time.Tick(renewEvery) {
		lease, err := s.grant()
		if err != nil {
			log.Print(err)
			continue
		}
		log.Print(s.keep(lease))
		switch s.bug {
		case exits:
			os.Exit(1)
		case neverRetries:
			return
		}
	}
}

func (s *scheduler) grant() (clientv3.LeaseID, error) {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	granted, err := s.etcd.Grant(ctx, int64(leaseTTL.Seconds()))
	if err != nil {
		return 0, fmt.Errorf("get a lease: %w", err)
	}
	return granted.ID, nil
}

// keep renews the lease until it may have expired.
func (s *scheduler) keep(lease clientv3.LeaseID) error {
	for expiry := time.Now().Add(leaseTTL); time.Now().Before(expiry); time.Sleep(renewEvery) {
		sent := time.Now() // etcd renews the lease no earlier than this
		elected, err := s.renew(lease)
		if err != nil {
			log.Print(err)
			continue
		}
		expiry = sent.Add(leaseTTL)
		s.mu.Lock()
		s.validUntil = expiry
		s.elected = elected
		s.mu.Unlock()
	}
	return errors.New("lease lost")
}

// renew renews the lease, takes the leader's key if it is free, and reports whether the lease holds that key.
func (s *scheduler) renew(lease clientv3.LeaseID) (elected bool, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	if _, err := s.etcd.KeepAliveOnce(ctx, lease); err != nil {
		return false, fmt.Errorf("renew the lease: %w", err)
	}
	txn, err := s.etcd.Txn(ctx).If(clientv3.Compare(clientv3.CreateRevision(leaderKey), "=", 0)).
		Then(clientv3.OpPut(leaderKey, "", clientv3.WithLease(lease))).Else(clientv3.OpGet(leaderKey)).Commit()
	if err != nil {
		return false, fmt.Errorf("campaign: %w", err)
	}
	return txn.Succeeded || txn.Responses[0].GetResponseRange().Kvs[0].Lease == int64(lease), nil
}
