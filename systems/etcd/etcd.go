// Package etcd implements the systems etcd and etcd-no-pre-vote.
//
// etcd.go says what to run, and edition.go and build.go find another version or binary. client.go sends operations, and
// member.go queries one member. guest.go is for clusters that reckon did not start.
package etcd

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/systems/internal/connection"
)

func init() {
	registerEtcd("etcd", true, "etcd, built into reckon, with pre-vote (its default since 3.5)", "etcd-pre-vote")
	registerEtcd("etcd-no-pre-vote", false, "etcd without pre-vote (its default up to 3.4): "+
		"a member that was cut off forces an election when it comes back")
}

// registerEtcd registers a system. Its argument, if any, selects an etcd other than the built-in one.
func registerEtcd(name string, preVote bool, doc string, aliases ...string) {
	reckon.Systems.Register(reckon.Word[reckon.System]{
		Name: name, Doc: doc, Aliases: aliases,
		New:       func(fs *pflag.FlagSet) reckon.System { return newEtcd(fs, name, preVote, edition{}) },
		Arguments: []string{"VERSION", "PATH"},
		With: func(argument string) (string, func(*pflag.FlagSet) reckon.System, error) {
			ed, err := parseEdition(argument)
			return ed.String(), func(fs *pflag.FlagSet) reckon.System { return newEtcd(fs, name, preVote, ed) }, err
		},
	})
}

// etcd implements the systems etcd and etcd-no-pre-vote.
type etcd struct {
	name            string // the name of the system, without its argument
	preVote         bool
	edition         edition         // the etcd that the system's argument selects
	program         reckon.Prepared // what Prepare found
	electionTimeout time.Duration
	binary          binaryPath // --etcd-binary: another way to write etcd@PATH
	flags           flags.Assignments
	newSettings     flags.Assignments // of members that a fault has reconfigured
	configFile      string            // --etcd-config, until ImportFlags has replaced it
	verify          string            // which of etcd's assertions are on; "" leaves that to its environment
	data            dataSource
	reads           string          // how clients read
	keepalive       keepaliveConfig // of clients' connections
	users           users
	tls             tlsSettings
	kubeadm         bool   // it serves a Kubernetes control plane
	watches         int    // how many watches Changes has open at once
	traceDir        string // where members trace their clients' requests; "" if they do not
	intercepts      bool   // members ask the run whether to fail a request
	mapChange       func(history.Change, string) (history.Change, bool)

	conns    memberConns
	followed sync.Map // the names of the members on which FollowChanges has its watch open
}

func newEtcd(fs *pflag.FlagSet, name string, preVote bool, ed edition) *etcd {
	e := &etcd{name: name, preVote: preVote, edition: ed, watches: watchesAhead}
	flags.FailureTimeoutVar(fs, &e.electionTimeout)
	flags.ChoiceVar(fs, &e.reads, "reads", linearizable, []string{linearizable, serializable},
		"how clients read: linearizable, or serializable (from the member's own state, which may be stale)")
	e.keepalive.bind(fs)
	e.users.bind(fs)
	e.tls.bind(fs)
	fs.Var(&e.binary, "etcd-binary", "another etcd to run, instead of the one that is built in")
	fs.Var(&e.flags, "etcd-flag", "a flag for etcd, as name=value, or as n3:name=value for one member; may be repeated")
	fs.StringVar(&e.configFile, configFlag, "", "take the tuning, timeouts and TLS settings from this file: "+
		"etcd's log or YAML file, a static pod, a Compose file, a systemd unit, ETCD_* variables or a list of flags")
	plan.BindEtcdVerify(fs, &e.verify)
	e.data.bind(fs)
	return e
}

// How clients read.
const (
	linearizable = "linearizable"
	serializable = "serializable"
)

const (
	// maxElectionTimeout is etcd's own limit (maxElectionMs in embed/config.go).
	maxElectionTimeout = 50 * time.Second
	// electionTimeoutStep makes the heartbeat, a tenth of the election timeout, a whole number of milliseconds. etcd
	// divides the timeout by the heartbeat and rounds down, so 1005 ms would become 1000 ms.
	electionTimeoutStep = 10 * time.Millisecond
	// runQuotaBytes is the size at which etcd turns read-only. It is the largest that etcd accepts without a warning,
	// because a long run could reach the default of 2 GiB.
	runQuotaBytes = 8 << 30
)

// Command returns etcd's command line. It is the same for the user's own etcd as for the built-in
// one, except for flags that have another name in that version.
func (e *etcd) Command(m reckon.Member, peers []reckon.Member) reckon.Command {
	args := []string{Role}
	for _, f := range e.commandFlags(m, peers) {
		args = append(args, f.String())
	}
	env := e.traceEnviron(m)
	if e.verify != "" {
		env = append(env, plan.EtcdVerifyVariable+"="+e.verify)
	}
	return reckon.Command{Path: e.path(), Args: args, Env: env, Unset: hiddenVariables(os.Environ())}
}

// commandFlags returns reckon's flags and the user's, which override them. Feature gates add up.
func (e *etcd) commandFlags(m reckon.Member, peers []reckon.Member) (effective flags.Assignments) {
	var all flags.Assignments
	for _, f := range append(e.ownFlags(m, peers), e.flagsOf(configurationOf(m))...) {
		name, renamed := e.program.Renamed[f.Name]
		switch {
		case !renamed:
			all = append(all, f)
		case name == gatesFlag:
			gate := featureGates[strings.TrimPrefix(f.Name, experimentalPrefix)]
			all = append(all, flags.Assignment{Name: name, Value: gate + "=" + f.Value})
		case name != "":
			all = append(all, flags.Assignment{Name: name, Value: f.Value})
		}
	}
	var gates []string
	for i, f := range all {
		if f.Name == gatesFlag {
			gates = append(gates, f.Value)
			f.Value = strings.Join(gates, ",")
		}
		overridden := slices.ContainsFunc(all[i+1:], func(later flags.Assignment) bool { return later.Name == f.Name })
		if !overridden {
			effective = append(effective, f)
		}
	}
	return effective
}

// ownFlags returns the flags that reckon itself gives to etcd.
func (e *etcd) ownFlags(m reckon.Member, peers []reckon.Member) flags.Assignments {
	state := "new"
	if m.Joins {
		state = "existing"
	}
	joined := slices.DeleteFunc(slices.Clone(peers), func(p reckon.Member) bool {
		return m.Peers != "" && p.Name != m.Name && !slices.Contains(strings.Fields(m.Peers), p.Name)
	})
	var forceNew flags.Assignments
	if m.Alone {
		forceNew = flags.Assignments{{Name: "force-new-cluster", Value: "true"}}
	}
	return slices.Concat(forceNew, flags.Assignments{
		{Name: "name", Value: m.Name},
		{Name: "data-dir", Value: m.Dir},
		{Name: "listen-peer-urls", Value: e.peerURL(m)},
		{Name: "initial-advertise-peer-urls", Value: e.peerURL(m)},
		{Name: "listen-client-urls", Value: e.clientURL(m)},
		{Name: "advertise-client-urls", Value: e.clientURL(m)},
		{Name: "initial-cluster", Value: e.initialCluster(joined)},
		{Name: "initial-cluster-state", Value: state}, // ignored once there is data, so restarts need no change
		{Name: "initial-cluster-token", Value: "reckon"},
		{Name: "heartbeat-interval", Value: milliseconds(e.electionTimeout / 10)},
		{Name: "election-timeout", Value: milliseconds(e.electionTimeout)},
		{Name: "pre-vote", Value: strconv.FormatBool(e.preVote)}, // its default differs between versions
		{Name: "auto-compaction-retention", Value: "0"},          // none, so that all changes can be read
		{Name: "quota-backend-bytes", Value: strconv.Itoa(runQuotaBytes)},
		{Name: "logger", Value: "zap"},
		{Name: "log-outputs", Value: "stderr"},
	}, e.users.flags(e.flagsOf(m.Name)), e.tls.flags(m), e.kubeadmFlags(m.Name))
}

// initialCluster returns the value of --initial-cluster for the members.
func (e *etcd) initialCluster(members []reckon.Member) string {
	var all []string
	for _, m := range members {
		all = append(all, m.Name+"="+e.peerURL(m))
	}
	return strings.Join(all, ",")
}

// endpoints returns the members' client URLs.
func (e *etcd) endpoints(members []reckon.Member) (urls []string) {
	for _, m := range members {
		urls = append(urls, e.clientURL(m))
	}
	return urls
}

func milliseconds(d time.Duration) string { return strconv.FormatInt(d.Milliseconds(), 10) }

var _ reckon.Validator = (*etcd)(nil)

// Validate returns an error for what etcd would refuse when it starts, and for what would make the
// plan differ from what runs.
func (e *etcd) Validate(s reckon.Setting) error {
	if err := e.keepalive.validate(); err != nil {
		return err
	}
	if err := e.users.validate(s); err != nil {
		return err
	}
	if err := e.tls.validate(s); err != nil {
		return err
	}
	if err := e.checkEdition(); err != nil {
		return err
	}
	if err := e.checkElectionTimeout(); err != nil {
		return err
	}
	if err := e.checkMembers(s.Nodes); err != nil {
		return err
	}
	if err := e.checkFlags(); err != nil {
		return err
	}
	if err := e.checkNewSettings(); err != nil {
		return err
	}
	if err := e.checkCipherSuites(); err != nil {
		return err
	}
	if err := e.checkStarts(s.Nodes); err != nil {
		return err
	}
	if err := e.checkDataSource(s); err != nil {
		return err
	}
	if err := checkEnviron(os.Environ()); err != nil {
		return err
	}
	return e.tls.checkRoundTrips(s)
}

// checkRoundTrips returns an error if a link is so slow that no client could connect in time.
func (t tlsSettings) checkRoundTrips(s reckon.Setting) error {
	maxRoundTrip := connection.ConnectTimeout * 9 / 10 / t.handshakeRoundTrips()
	for _, c := range s.Clients {
		for _, n := range s.Used(c) {
			path := link.Path{From: c, To: n}
			if roundTrip := s.Links[path].Delay + s.Links[path.Back()].Delay; roundTrip > maxRoundTrip {
				return reckon.SlowLinksError{For: reckon.ForClients, Err: fmt.Errorf(
					"a round trip from %s to %s takes %v, "+
						"too long for the clients' connection timeout of %v; it must be at most %v",
					c, n, roundTrip, connection.ConnectTimeout, maxRoundTrip)}
			}
		}
	}
	return nil
}

func (e *etcd) checkElectionTimeout() error {
	switch d := e.electionTimeout; {
	case d < electionTimeoutStep || d%electionTimeoutStep != 0:
		return fmt.Errorf("--failure-timeout %v: must be a multiple of %v, "+
			"as the heartbeat is a tenth of it and etcd counts milliseconds", d, electionTimeoutStep)
	case d > maxElectionTimeout && looksLikeMilliseconds(d):
		return fmt.Errorf("--failure-timeout %v: etcd's election timeout is at most %v; "+
			"a bare number is seconds, so write %dms for milliseconds", d, maxElectionTimeout, d/time.Second)
	case d > maxElectionTimeout:
		return fmt.Errorf("--failure-timeout %v: etcd's election timeout is at most %v", d, maxElectionTimeout)
	}
	return nil
}

// looksLikeMilliseconds reports whether d is a number of seconds that would be a usual election timeout in
// milliseconds.
func looksLikeMilliseconds(d time.Duration) bool {
	meant := d / 1000
	return d%time.Second == 0 && meant >= 100*time.Millisecond && meant <= maxElectionTimeout
}

// validateFlag returns an error if etcd does not know the flag or rejects its value.
func validateFlag(f flags.Assignment, known *flag.FlagSet) error {
	if known.Lookup(f.Name) == nil {
		var names []string
		known.VisitAll(func(k *flag.Flag) { names = append(names, k.Name) })
		return noFlagError("etcd has no such flag" + flags.DidYouMean(f.Name, names))
	}
	return known.Set(f.Name, f.Value)
}
