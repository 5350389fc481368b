package drill

import (
	"fmt"
	"strings"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/apprecord"
)

// A scenario is one run of a drill.
type scenario struct {
	name string
	// skip returns why the scenario cannot apply to the application, or "". It is nil if it always applies.
	skip func(application) string
	// quick reports whether Quick selects it. It is nil if that never does.
	quick func(application) bool
	// schedule adds the faults.
	schedule func(application, *timeline)
	// nodeRemedy is set if the fault affects one node, so a watch need not wait for its end. It says how.
	nodeRemedy string
	warnsOnly  bool
	ignores    []apprecord.Rule
	remedies   map[apprecord.Rule]string // that replace those of the rules
	etcdFlag   string
	// requestFault also has a round before the load, if it is set.
	requestFault apprecord.RequestFault
}

// baseline is the scenario without a fault.
const baseline = "baseline"

// Times in seconds.
const (
	tokenTTL = 15
	// A change is written this long after a fault began, which leaves time for an election.
	writeAfter = 4
)

const pingRemedy = "send keepalive pings, or set TCP keep-alives; etcd's Go client needs DialKeepAliveTime"

var (
	pingRemedies = map[apprecord.Rule]string{
		apprecord.Registrations: pingRemedy, apprecord.Watches: pingRemedy, apprecord.Leader: pingRemedy,
	}
	// etcd does not tell a watcher that the revision went back.
	restoreRemedies = map[apprecord.Rule]string{
		apprecord.Updates: "this is for etcd's operator, because any ordinary watcher misses it: " +
			"restore with etcdutl's --bump-revision and --mark-compacted, or restart the application",
	}
)

var scenarios = []scenario{
	{name: "leader-lost", schedule: func(_ application, t *timeline) {
		t.add(0, 7, "leader")
		t.write(writeAfter)
	}},
	{name: "lease-revoked", skip: withoutShortLeases, quick: always, schedule: func(a application, t *timeline) {
		// An application learns of a revocation at its next keep-alive, so within its TTL. The revocations are 4 s
		// further apart than that.
		for round := range 3 {
			t.add(round*(a.ttl+4), 1, "revoke-leases")
		}
	}},
	{name: "standby-revoked", skip: withoutStandby, quick: elects, schedule: func(a application, t *timeline) {
		// A standby may notice its loss only when its turn comes, so the leader's lease goes afterwards.
		for _, host := range a.candidates[1:] {
			t.add(0, 1, "revoke-leases target="+host)
		}
		wait := min(t.recovery, maxRecovery) + slack
		t.add(2, 1, fmt.Sprintf("revoke-leases target=%s when=%s within=%ds", a.candidates[0], reckon.TriggerAppJudged, wait))
		t.end += wait
	}},
	{name: "compacted", schedule: func(_ application, t *timeline) {
		t.add(0, 3, "compact")
		t.add(3, 1, "restart-all")
		t.write(4)
	}},
	{name: "cut-off", quick: always, schedule: func(a application, t *timeline) {
		t.outage = a.ttl + 10
		t.cutOff(apprecord.LockHolder)
		t.write(2)
	}},
	staleView,
	{name: "peer-restarted", skip: withoutPeers, schedule: func(a application, t *timeline) {
		// The peer's keys expire, and it writes them again before the compaction.
		down := a.ttl + 2
		t.outage = down + a.warmUp + 10
		t.cutOff(a.watcher)
		t.add(1, down, "leader target="+a.peer)
	}},
	{name: "no-quorum", quick: onlyWatches, schedule: func(a application, t *timeline) {
		// A key changes just before, while the instances are cut off. So they must catch up through the outage.
		// A second change after it would hide a missed one.
		const lost = writeAfter + 1
		last := len(a.nodes) - 1
		length := max(a.ttl+10, 17)
		t.outage = lost + length
		t.add(0, lost+1, cutFrom+strings.Join(a.hosts, ","))
		t.write(1)
		t.add(lost, length, "leader target="+strings.Join(a.nodes[:last], ","))
		for _, at := range []int{lost + 2, lost + 10} {
			t.add(at, 3, "refuse target="+a.nodes[last])
			t.add(at+2, 1, "reset target="+a.nodes[last])
		}
	}},
	{name: "long-outage", quick: registers, schedule: func(a application, t *timeline) {
		t.outage = a.ttl + 60
		t.add(0, t.outage, "restart-all")
		t.write(t.outage)
	}},
	{name: "node-detached", skip: withoutOwnNode,
		nodeRemedy: "let each watch require a leader, and then watch again",
		schedule: func(_ application, t *timeline) {
			t.add(0, 20, "cut between=app-node,nodes")
			t.write(writeAfter)
		}},
	{name: "node-frozen", skip: withoutOwnNode,
		nodeRemedy: pingRemedy,
		schedule: func(_ application, t *timeline) {
			t.add(0, 25, "pause target=app-node")
			t.write(writeAfter)
		}},
	{name: "silent-drop", skip: withoutWatches, warnsOnly: true, remedies: pingRemedies,
		schedule: func(a application, t *timeline) {
			t.add(0, 1, "drop-connections to=nodes from="+strings.Join(a.hosts, ","))
			t.write(2)
		}},
	{name: "cold-start", schedule: func(a application, t *timeline) {
		t.outage = 15
		t.add(0, t.outage, "restart-all")
		for _, host := range a.hosts {
			t.add(1, 1, "leader target="+host)
		}
		t.write(t.outage)
	}},
	{name: "token-expired", skip: withoutAuth, etcdFlag: fmt.Sprint("auth-token-ttl=", tokenTTL),
		schedule: func(_ application, t *timeline) {
			t.add(0, 1, "move-leader") // a harmless first fault, so that the holdings are noted while the tokens work
			t.add(tokenTTL, 1, "restart-all")
			t.write(tokenTTL + 1)
		}},
	{name: "restored", skip: withoutWatches, warnsOnly: true, remedies: restoreRemedies,
		schedule: func(_ application, t *timeline) {
			// The snapshot is saved halfway to the restore. The write between them puts the watchers ahead of it.
			const restored = 20
			t.write(restored - writeAfter)
			t.add(restored, 1, "restore-snapshot")
			t.write(restored + 1) // before the load has made up the lost revisions
		}},
	requestScenario("request-dropped", apprecord.DropRequests, nil),
	requestScenario("reply-lost", apprecord.DropReplies, takesLocks),
	requestScenario("watch-gap", apprecord.WatchGap, nil),
}

// Names returns the names of all scenarios, in order.
func Names() []string {
	names := []string{baseline}
	for _, s := range scenarios {
		names = append(names, s.name)
	}
	return names
}

// Quick stands for the scenarios that find most bugs in such an application.
const Quick = "quick"

func always(application) bool       { return true }
func registers(a application) bool  { return len(a.Registrations) > 0 }
func takesLocks(a application) bool { return a.locks }
func onlyWatches(a application) bool {
	return len(a.Watches) > 0 && a.ttl == 0 && !registers(a) && !a.locks
}
func elects(a application) bool {
	return registers(a) && (a.locks || a.Rule(string(apprecord.Leader)).IsKept())
}

func withoutShortLeases(a application) string {
	switch {
	case len(a.Registrations) == 0 && a.requests.expected.LeaseTTL == 0:
		return "it keeps no lease alive"
	case a.LongestTTL() > float64(maxTTL), a.ttl == 0:
		return fmt.Sprintf("it has a lease of more than %d s", maxTTL)
	}
	return ""
}

func withoutStandby(a application) string {
	switch {
	case withoutShortLeases(a) != "":
		return withoutShortLeases(a)
	case !a.Traced:
		return "only the built-in etcd shows which instance has a lease"
	case a.candidates == nil:
		return "it needs two instances that hold leased keys"
	}
	return ""
}

func withoutPeers(a application) string {
	switch {
	case withoutWatches(a) != "":
		return withoutWatches(a)
	case a.watcher == "":
		return "no instance watches a range with another's leased keys"
	case a.watcher == a.peer:
		return "it watches the range in which it registers, but has no peer; run a second instance (--number-clients 2)"
	}
	return withoutShortLeases(a)
}

func withoutOwnNode(a application) string {
	switch {
	case !a.Traced:
		return "only the built-in etcd shows which node it uses"
	case len(a.Registrations)+len(a.Watches) == 0:
		return "it has no watch and no lease on any node"
	}
	return ""
}

func withoutAuth(a application) string {
	if !a.auth {
		return "it needs --auth"
	}
	return ""
}

func withoutWatches(a application) string {
	switch {
	case len(a.Watches) == 0:
		return "it has no lasting watch"
	case !a.Traced:
		return "only the built-in etcd shows what it watches"
	}
	return ""
}

// A timeline builds the value of --faults. Its times are seconds. Its steps share a queue, so each waits for the one
// before.
type timeline struct {
	canWrite bool
	entries  []string
	end      int // of the last fault, since the start of the load
	recovery int // the time to recover from a step without an outage
	outage   int // for how long the application cannot reach etcd
}

// add adds a fault that begins that long after firstFault.
func (t *timeline) add(at, length int, fault string) {
	t.entries = append(t.entries, fmt.Sprintf("%s at=%ds for=%ds queue=steps", fault, firstFault+at, length))
	t.end = max(t.end, firstFault+at+length)
}

// write changes a key in each watched range, if those are known. It may have to wait for a leader.
func (t *timeline) write(at int) {
	if t.canWrite {
		t.add(at, writeAfter, "rewrite-keys")
	}
}

const cutFrom = "cut cut=reset both-ways=true to=nodes from="

// cutOff cuts the hosts from etcd for the length of the outage, and compacts near its end.
func (t *timeline) cutOff(hosts ...string) {
	t.add(0, t.outage, cutFrom+strings.Join(hosts, ","))
	t.add(t.outage-4, 3, "compact")
}
