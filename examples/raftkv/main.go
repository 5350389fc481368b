package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

func main() {
	if err := serve(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "raftkv:", err)
		os.Exit(1)
	}
}

// serve runs one member until it is killed.
func serve(args []string) error {
	fs := flag.NewFlagSet("raftkv", flag.ContinueOnError)
	id := fs.String("id", "", "this member's name")
	dir := fs.String("data", "", "its directory")
	peers := fs.String("peers", "", "all members, as NAME=HOST:PORT,... where they speak raft")
	http := fs.String("http", "", "where it serves clients, HOST:PORT; the port is the same for all members")
	election := fs.Duration("election-timeout", time.Second, "how long a follower waits for its leader")
	if err := fs.Parse(args); err != nil {
		return err
	}
	members, err := parsePeers(*peers)
	if err != nil {
		return err
	}
	r, err := start(*id, *dir, members, *election)
	if err != nil {
		return err
	}
	return listen(r, *http)
}

// parsePeers reads NAME=HOST:PORT,...
func parsePeers(list string) (servers []raft.Server, err error) {
	for peer := range strings.SplitSeq(list, ",") {
		name, address, ok := strings.Cut(peer, "=")
		if !ok {
			return nil, fmt.Errorf("--peers: %q is not NAME=HOST:PORT", peer)
		}
		servers = append(servers, raft.Server{ID: raft.ServerID(name), Address: raft.ServerAddress(address)})
	}
	return servers, nil
}

// start starts the member's raft on what is in its directory.
func start(id, dir string, members []raft.Server, election time.Duration) (*raft.Raft, error) {
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(id)
	config.LogLevel = "INFO"
	config.HeartbeatTimeout, config.ElectionTimeout, config.LeaderLeaseTimeout = election, election, election/2
	var own raft.ServerAddress
	for _, m := range members {
		if m.ID == config.LocalID {
			own = m.Address
		}
	}
	if own == "" {
		return nil, fmt.Errorf("--id %q is not among the peers", id)
	}
	log, err := raftboltdb.NewBoltStore(filepath.Join(dir, "log.db"))
	if err != nil {
		return nil, err
	}
	snapshots, err := raft.NewFileSnapshotStore(dir, 2, os.Stderr)
	if err != nil {
		return nil, err
	}
	transport, err := raft.NewTCPTransport(string(own), nil, 3, election, os.Stderr)
	if err != nil {
		return nil, err
	}
	r, err := raft.NewRaft(config, &registers{values: map[string][]byte{}}, log, log, snapshots, transport)
	if err != nil {
		return nil, err
	}
	if err := r.BootstrapCluster(raft.Configuration{Servers: members}).Error(); err != nil && !errors.Is(err, raft.ErrCantBootstrap) {
		return nil, err // ErrCantBootstrap: it has been here before
	}
	return r, nil
}

// listen serves clients.
func listen(r *raft.Raft, address string) error {
	_, port, err := net.SplitHostPort(address)
	if err != nil {
		return fmt.Errorf("--http: %w", err)
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /status", func(w http.ResponseWriter, _ *http.Request) {
		leader, _ := r.LeaderWithID()
		_ = json.NewEncoder(w).Encode(map[string]any{"ready": leader != "", "leader": r.State() == raft.Leader, "term": r.CurrentTerm()})
	})
	mux.HandleFunc("/kv/{key}", func(w http.ResponseWriter, q *http.Request) {
		if r.State() == raft.Leader {
			answer(w, q, r)
			return
		}
		pass(w, q, r, port)
	})
	return http.ListenAndServe(address, mux)
}

// answer carries a request out, as the leader.
func answer(w http.ResponseWriter, q *http.Request, r *raft.Raft) {
	body, err := io.ReadAll(http.MaxBytesReader(w, q.Body, 1<<20))
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	value, err := do(r, command{Write: q.Method == http.MethodPut, Key: q.PathValue("key"), Value: body})
	switch {
	case errors.Is(err, errNoEffect):
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	case err != nil:
		http.Error(w, err.Error(), http.StatusGatewayTimeout)
	case value == nil:
		http.Error(w, "no such key", http.StatusNotFound)
	default:
		w.Header().Set("Content-Length", strconv.Itoa(len(value)))
		_, _ = w.Write(value)
	}
}

// passed marks a request that another member passed on: it is not passed on again.
const passed = "X-Raftkv-Passed"

// pass hands the request to the leader, if there is one.
func pass(w http.ResponseWriter, q *http.Request, r *raft.Raft, port string) {
	leader, _ := r.LeaderWithID()
	host, _, err := net.SplitHostPort(string(leader))
	if err != nil || q.Header.Get(passed) != "" {
		http.Error(w, "no leader", http.StatusServiceUnavailable)
		return
	}
	q.Header.Set(passed, "1")
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: net.JoinHostPort(host, port)})
	proxy.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, err error) {
		status := http.StatusGatewayTimeout // it may have been carried out
		if dial, ok := errors.AsType[*net.OpError](err); ok && dial.Op == "dial" {
			status = http.StatusServiceUnavailable
		}
		http.Error(w, err.Error(), status)
	}
	proxy.ServeHTTP(w, q)
}
