package rules

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
)

// A handover is a run of 60 s in which c2 leads from 10 s on, and c1 until overlap later.
type handover struct {
	overlap, interval time.Duration
	second            string // the service on c2, if it is another
	fault             string
	registered        time.Duration // the TTL of its registration; 0 without one
	leaseTTL          time.Duration
	finding           apprecord.Finding // of the judge, if the rule is not kept
}

func (h handover) events() []history.Event {
	const takeover, end = 10 * time.Second, time.Minute
	first := "app on c1"
	second := apprecord.Instance(cmp.Or(h.second, "app"), "c2")
	events := []history.Event{apprecord.New(apprecord.Ready, first, ""), apprecord.New(apprecord.Ready, second, "")}
	if h.registered > 0 {
		events = append(events, apprecord.NewHolding(apprecord.Registered, apprecord.Holding{TTL: h.registered}))
	}
	events = append(events, history.NewInjected(history.Injection{Fault: cmp.Or(h.fault, "isolate")}))
	for at := time.Duration(0); at < end; at += cmp.Or(h.interval, 100*time.Millisecond) {
		probe := func(instance string, leads bool) history.Event {
			return apprecord.NewProbe(apprecord.LeaderProbe, instance, apprecord.Probe{Call: at, Return: at, OK: leads}, "")
		}
		events = append(events, probe(first, at <= takeover+h.overlap), probe(second, at >= takeover))
	}
	if h.finding.Outcome == "" {
		h.finding = apprecord.Leader.Kept()
	}
	return append(events, h.finding.Events()...)
}

func TestALongOverlapBreaksTheRuleLeader(t *testing.T) {
	const s, late = time.Second, "app did not step down in time"
	ended := func(what string, warning bool) apprecord.Finding {
		return apprecord.Leader.Judge(apprecord.Problem{Instance: "app", What: what, Warning: warning})
	}
	for name, c := range map[string]struct {
		handover
		want string // how the violation begins; "" if there is none
	}{
		"a clean handover":       {handover{}, ""},
		"just allowed":           {handover{overlap: 2100 * time.Millisecond}, ""},
		"just too long":          {handover{overlap: 2200 * time.Millisecond}, late + "; two instances led for 2.20 s"},
		"within a slow probe":    {handover{overlap: 3 * s, interval: s}, ""},
		"beyond a slow probe":    {handover{overlap: 4 * s, interval: s}, late},
		"a cut allows no TTL":    {handover{overlap: 9 * s, registered: 10 * s, leaseTTL: 10 * s}, late},
		"a revocation does":      {handover{overlap: 12 * s, registered: 10 * s, fault: "revoke-leases"}, ""},
		"a restore does":         {handover{overlap: 12 * s, registered: 10 * s, fault: "restore-snapshot"}, ""},
		"but only one":           {handover{overlap: 13 * s, registered: 10 * s, fault: "revoke-leases"}, late},
		"of the registration":    {handover{overlap: 13 * s, registered: 10 * s, leaseTTL: time.Hour, fault: "revoke-leases"}, late},
		"or else of any lease":   {handover{overlap: 12 * s, leaseTTL: 10 * s, fault: "revoke-leases"}, ""},
		"two elections":          {handover{overlap: 30 * s, second: "other"}, ""},
		"the rule is turned off": {handover{overlap: 30 * s, finding: apprecord.Leader.Unchecked(ignoredDetail)}, ""},
		"the end is undecided":   {handover{overlap: 30 * s, finding: apprecord.Leader.Unchecked("the run ended")}, late},
		"a later step cured it":  {handover{overlap: 30 * s, finding: ended(severalLeaders, true)}, late},
		"it lasts to the end":    {handover{overlap: time.Hour, finding: ended(severalLeaders, false)}, "app " + severalLeaders},
		"none leads at the end":  {handover{overlap: 30 * s, finding: ended(noLeader, false)}, "app had no leader (and 1 more"},
	} {
		events := JudgeOverlaps(c.events(), c.leaseTTL)
		got := apprecord.CheckBasicRules(&history.History{Events: events})
		assert.Equal(t, c.want != "", got.Verdict == check.Invalid, name)
		assert.True(t, strings.HasPrefix(got.Detail, c.want),
			"%s: got %s %q, want the violation %q", name, got.Verdict, got.Detail, c.want)
		isExplained := slices.ContainsFunc(apprecord.ProblemsIn(events), func(p apprecord.Problem) bool {
			return p.Rule == apprecord.Leader && p.What == lateStepDown
		})
		if want := c.want != "" && c.overlap < time.Hour; isExplained != want {
			t.Errorf("%s: a problem names the overlap: got %t, want %t", name, isExplained, want)
		}
		if again := JudgeOverlaps(events, c.leaseTTL); !reflect.DeepEqual(again, events) {
			t.Errorf("%s: judging the events again changes them", name)
		}
	}
}
