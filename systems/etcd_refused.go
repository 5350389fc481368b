package systems

import (
	"fmt"
	"strconv"
	"strings"
)

// settled are the flags of etcd that --etcd-flag may not set, with the reason.
var settled = map[string]string{
	"name":                        "reckon names the members",
	"data-dir":                    "reckon gives each member its directory",
	"wal-dir":                     "reckon gives each member its directory",
	"listen-peer-urls":            "reckon gives each member its address",
	"initial-advertise-peer-urls": "reckon gives each member its address",
	"listen-client-urls":          "reckon gives each member its address",
	"advertise-client-urls":       "reckon gives each member its address",
	"initial-cluster":             "reckon lists the members",
	"initial-cluster-state":       "reckon starts the cluster anew",
	"force-new-cluster":           "reckon starts the cluster anew",
	"discovery":                   "reckon lists the members",
	"discovery-endpoints":         "reckon lists the members",
	"discovery-srv":               "reckon lists the members",
	"discovery-srv-name":          "reckon lists the members",
	"discovery-token":             "reckon lists the members",
	"config-file":                 "with a file etcd ignores all flags, those of reckon too",
	"election-timeout":            "--failure-timeout sets it, for the run's bounds too",
	"pre-vote":                    "the systems etcd and etcd-no-pre-vote set it",
	"logger":                      "reckon keeps the log",
	"log-outputs":                 "reckon keeps the log",
	"version":                     "etcd would print it and end",
}

func (e *etcd) needsFlags() error {
	known := BuiltInFlags()
	for _, f := range e.flags {
		if err := e.tls.allows(f.name); err != nil {
			return fmt.Errorf("--etcd-flag %s: not possible: %w", f.name, err)
		}
		if why, ok := settled[f.name]; ok {
			return fmt.Errorf("--etcd-flag %s: not possible: %s", f.name, why)
		}
		if err := f.valid(known); err != nil && e.builtIn() { // any other etcd checks its flags itself when it is prepared
			return fmt.Errorf("--etcd-flag %s=%s: %w", f.name, f.value, err)
		}
		if err := e.heartbeats(f); err != nil {
			return fmt.Errorf("--etcd-flag %s=%s: %w", f.name, f.value, err)
		}
	}
	return nil
}

// forgets reports whether the members compact their history while the run lasts.
func (e *etcd) forgets() bool {
	return strings.Trim(e.flag("auto-compaction-retention"), "0smh") != ""
}

// flag returns the value that --etcd-flag gives the flag of etcd; "" where it does not.
func (e *etcd) flag(name string) (value string) {
	for _, f := range e.flags {
		if f.name == name {
			value = f.value
		}
	}
	return value
}

const (
	// mostRequest is what etcd takes by itself (DefaultMaxRequestBytes in embed/config.go).
	mostRequest = 3 << 19
	// mostSent is what etcd's client sends (defaultMaxCallSendMsgSize in options.go).
	mostSent = 2 << 20
)

// LargestRequest returns the least of what members take and clients send.
func (e *etcd) LargestRequest() int {
	if n, err := strconv.Atoi(e.flag("max-request-bytes")); err == nil {
		return min(n, mostSent)
	}
	return mostRequest
}
