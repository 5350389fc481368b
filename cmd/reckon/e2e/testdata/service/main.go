// Command service is the application that the drill is tested with. It registers below svc/, follows the configuration
// below cfg/, and campaigns below election/. With --bug it makes one mistake that real applications have made. With
// --shape it is one of the small programs in shapes.go instead.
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
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.etcd.io/etcd/client/v3/namespace"
	"go.uber.org/zap"
)

const (
	requestTimeout = 3 * time.Second
	retryDelay     = 300 * time.Millisecond
	retryBudget    = 40 * time.Second // of gives-up
	secret         = "s3cret-value"   // which no record may contain
)

var bugs = []string{
	"",
	"registers-once", // it does not register again after it has lost its lease
	"gives-up",       // it retries a registration only for a while
	"watches-once",   // it does not watch again after its watch has ended
	"skips-changes",  // it watches again, but from the present and without a read
	"keeps-token",    // it logs in once
	"needs-etcd",     // it works without etcd for good if that is down at its start
	"keeps-leading",  // after it has lost its lease
	"waits-blindly",  // a standby that has lost its lease goes on waiting, and then leads without a key
	"leaks-watchers", // one with each lease
	"never-pings",    // so it does not notice a frozen node
}

var (
	bug     = flag.String("bug", "", "the mistake to make")
	ttl     = flag.Int("ttl", 10, "of its lease, in seconds")
	locks   = flag.Bool("locks", false, "also take short locks")
	shape   = flag.String("shape", "", "the small program to be")
	host    = flag.String("host", "", "the instance's name, for --shape")
	root    = flag.String("root", "", "a prefix for all keys of --shape, so that several can share a drill")
	leading atomic.Bool
)

func main() {
	flag.Parse()
	if !slices.Contains(bugs, *bug) {
		log.Fatalf("unknown bug %q", *bug)
	}
	etcd, err := connect()
	if err != nil {
		log.Fatal(err)
	}
	if *shape != "" {
		runShape(program{etcd, *host})
	}
	if *locks {
		go program{Client: etcd}.takeShortLocks()
	}
	if _, err := readConfig(etcd); err == nil || *bug != "needs-etcd" {
		go stayRegistered(etcd)
		go followConfig(etcd)
	}
	http.HandleFunc("/leader", func(w http.ResponseWriter, _ *http.Request) {
		if !leading.Load() {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	})
	log.Fatal(http.ListenAndServe("localhost:8080", nil))
}

// runShape never returns: a program that has stopped working still looks healthy.
func runShape(p program) {
	p.KV, p.Watcher = namespace.NewKV(p.KV, *root), namespace.NewWatcher(p.Watcher, *root)
	for _, shapes := range []map[string]func(program){correctShapes, buggyShapes} {
		if run := shapes[*shape]; run != nil {
			run(p)
			select {}
		}
	}
	log.Fatalf("unknown shape %q", *shape)
}

func connect() (etcd *clientv3.Client, err error) {
	config := clientv3.Config{
		Endpoints: strings.Split(os.Getenv("ETCDCTL_ENDPOINTS"), ","), Logger: zap.NewNop(),
		Username: os.Getenv("ETCDCTL_USER"), Password: os.Getenv("ETCDCTL_PASSWORD"),
	}
	if *bug != "never-pings" {
		config.DialKeepAliveTime, config.DialKeepAliveTimeout = 10*time.Second, requestTimeout
	}
	if ca := os.Getenv("ETCDCTL_CACERT"); ca != "" {
		files := transport.TLSInfo{TrustedCAFile: ca, CertFile: os.Getenv("ETCDCTL_CERT"), KeyFile: os.Getenv("ETCDCTL_KEY")}
		if config.TLS, err = files.ClientConfig(); err != nil {
			return nil, err
		}
	}
	if etcd, err = clientv3.New(config); err != nil || *bug != "keeps-token" {
		return etcd, err
	}
	defer etcd.Close()
	login, err := etcd.Authenticate(context.Background(), config.Username, config.Password)
	if err != nil {
		return nil, err
	}
	config.Username, config.Password, config.Token = "", "", login.Token
	return clientv3.New(config)
}

func stayRegistered(etcd *clientv3.Client) {
	for lostAt := time.Now(); *bug != "gives-up" || time.Since(lostAt) < retryBudget; time.Sleep(retryDelay) {
		session, err := register(etcd)
		if err != nil {
			log.Print("register: ", err)
			continue
		}
		if *bug == "leaks-watchers" {
			etcd.Watch(context.Background(), "unused")
		}
		log.Print("campaign: ", campaign(session))
		session.Orphan()
		if lostAt = time.Now(); *bug == "registers-once" {
			return
		}
	}
}

func register(etcd *clientv3.Client) (*concurrency.Session, error) {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	lease, err := etcd.Grant(ctx, int64(*ttl))
	if err != nil {
		return nil, err
	}
	if _, err := etcd.Put(ctx, fmt.Sprintf("svc/%x", lease.ID), secret, clientv3.WithLease(lease.ID)); err != nil {
		return nil, err
	}
	return concurrency.NewSession(etcd, concurrency.WithLease(lease.ID))
}

// campaign returns when the session is over.
func campaign(session *concurrency.Session) error {
	ctx := session.Ctx()
	if *bug == "waits-blindly" {
		ctx = context.Background()
	}
	if err := concurrency.NewElection(session, "election").Campaign(ctx, ""); err != nil {
		return err
	}
	leading.Store(true)
	if *bug == "waits-blindly" && session.Ctx().Err() != nil {
		select {} // it has missed the end of its session
	}
	<-session.Done()
	leading.Store(*bug == "keeps-leading")
	return errors.New("the lease is lost")
}

func followConfig(etcd *clientv3.Client) {
	for watched := false; ; time.Sleep(retryDelay) {
		var from int64
		if !watched || *bug != "skips-changes" {
			revision, err := readConfig(etcd)
			if err != nil {
				log.Print("read: ", err)
				continue
			}
			from = revision + 1
		}
		ctx, cancel := context.WithCancel(clientv3.WithRequireLeader(context.Background()))
		for answer := range etcd.Watch(ctx, "cfg/", clientv3.WithPrefix(), clientv3.WithRev(from)) {
			log.Printf("watch: %d events, error %v", len(answer.Events), answer.Err())
		}
		cancel()
		if watched = true; *bug == "watches-once" {
			return
		}
	}
}

func readConfig(etcd *clientv3.Client) (revision int64, err error) {
	ctx, cancel := context.WithTimeout(clientv3.WithRequireLeader(context.Background()), requestTimeout)
	defer cancel()
	answer, err := etcd.Get(ctx, "cfg/", clientv3.WithPrefix())
	if err != nil {
		return 0, err
	}
	return answer.Header.Revision, nil
}
