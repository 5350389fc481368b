package etcd

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/reckon/flags"
)

// managedFlags are the flags of etcd that --etcd-flag may not set, with the reason.
var managedFlags = map[string]string{
	"name":                        "reckon names the members",
	"data-dir":                    "reckon gives each member its directory",
	"wal-dir":                     "reckon gives each member its directory",
	"listen-peer-urls":            "reckon gives each member its address",
	"initial-advertise-peer-urls": "reckon gives each member its address",
	"listen-client-urls":          "reckon gives each member its address",
	"advertise-client-urls":       "reckon gives each member its address",
	"initial-cluster":             "reckon lists the members",
	"initial-cluster-state":       "reckon starts a new cluster",
	"force-new-cluster":           "reckon starts a new cluster",
	"discovery":                   "reckon lists the members",
	"discovery-endpoints":         "reckon lists the members",
	"discovery-srv":               "reckon lists the members",
	"discovery-srv-name":          "reckon lists the members",
	"discovery-token":             "reckon lists the members",
	"config-file":                 "give the file to --etcd-config",
	"election-timeout":            "--failure-timeout sets it, for the run's bounds too",
	"pre-vote":                    "the systems etcd and etcd-no-pre-vote set it",
	"logger":                      "reckon keeps the log",
	"log-outputs":                 "reckon keeps the log",
	"version":                     "etcd would print it and end",
}

// checkFlags returns an error for flags that etcd or reckon would refuse. It names all that reckon sets itself.
func (e *etcd) checkFlags() error {
	var refused []string
	var first error
	for _, f := range e.flags {
		if err := e.checkSettable(f); err != nil {
			refused = append(refused, f.Name)
			first = cmp.Or(first, err)
		}
	}
	switch {
	case len(refused) == 1:
		return fmt.Errorf("--etcd-flag %s: not possible: %w", refused[0], first)
	case len(refused) > 1:
		return fmt.Errorf("--etcd-flag %s: not possible: reckon sets these itself; --etcd-config FILE takes a "+
			"member's whole configuration and replaces them", strings.Join(refused, ", "))
	}
	known := BuiltInFlags()
	for _, f := range e.flags {
		_, plain := splitMember(f)
		if err := validateFlag(plain, known); err != nil && e.builtIn() { // any other etcd checks its flags when it is prepared
			return fmt.Errorf("--etcd-flag %s=%s: %w", f.Name, f.Value, err)
		}
	}
	return e.checkTimeouts()
}

// checkSettable returns the reason why --etcd-flag may not set the flag, or nil.
func (e *etcd) checkSettable(f flags.Assignment) error {
	member, plain := splitMember(f)
	if member != "" && (plain.Name == "election-timeout" || plain.Name == "pre-vote") {
		return nil
	}
	if why, ok := managedFlags[plain.Name]; ok {
		return errors.New(why)
	}
	return e.tls.checkFlag(plain.Name)
}

// autoCompacts reports whether any member compacts its history during the run.
func (e *etcd) autoCompacts() bool {
	return slices.ContainsFunc(e.configurations(), func(member string) bool {
		return strings.Trim(e.flagOf(member, "auto-compaction-retention"), "0smh") != ""
	})
}

// flag returns the value that --etcd-flag gives the flag on all members; "" where it does not.
func (e *etcd) flag(name string) string { return e.flagOf("", name) }

const (
	// defaultMaxRequestBytes is etcd's default request limit (DefaultMaxRequestBytes in embed/config.go).
	defaultMaxRequestBytes = 3 << 19
	// maxSendBytes is the send limit of etcd's client (defaultMaxCallSendMsgSize in options.go).
	maxSendBytes = 2 << 20
)

// maxRequestBytes returns the smallest request limit of the members and the client, in bytes.
func (e *etcd) maxRequestBytes() int {
	limit := maxSendBytes
	for _, member := range e.configurations() {
		n, err := strconv.Atoi(e.flagOf(member, "max-request-bytes"))
		if err != nil {
			n = defaultMaxRequestBytes
		}
		limit = min(limit, n)
	}
	return limit
}
