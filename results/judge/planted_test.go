package judge

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/judge/validity"
)

// edit applies do to the events of the kind, and drops those for which it returns false.
func edit(h *history.History, k history.EventKind, do func(n int, e *history.Event) bool) {
	n := 0
	var kept []history.Event
	for _, e := range h.Events {
		keep := true
		if e.Kind == k {
			keep = do(n, &e)
			n++
		}
		if keep {
			kept = append(kept, e)
		}
	}
	h.Events = kept
}

// carried adds to a counter of one path, and to that of all links.
func carried(h *history.History, name string, by float64) {
	for _, k := range []history.EventKind{history.Path, history.Links} {
		edit(h, k, func(n int, e *history.Event) bool {
			if n == 0 {
				e.Data[name] += by
				if name != "packets" {
					e.Data["packets"] += by
				}
			}
			return true
		})
	}
}

func at(h *history.History, k history.EventKind, by time.Duration) {
	edit(h, k, func(_ int, e *history.Event) bool { e.At += by; return true })
}

// asked reports whether the run asked members whether they serve, which those of earlier releases did not.
func asked(h *history.History) bool {
	return slices.ContainsFunc(h.Events, func(e history.Event) bool { return e.Kind == history.Served })
}

// A plant changes a record so that it violates a validity check.
type plant struct {
	name string
	want validity.Name
	do   func(h *history.History)
}

// planted are defects of a harness, and hostile records, that are more than one wrong field: each must
// violate the validity check that says so.
var planted = []plant{
	{"another node leads than the fault hit", validity.Effects, func(h *history.History) {
		other := map[string]string{"n1": "n2", "n2": "n3", "n3": "n1", "": ""}
		edit(h, history.Leads, func(_ int, e *history.Event) bool { e.Subject = other[e.Subject]; return true })
	}},
	{"no leader was ever seen", validity.Leaders, func(h *history.History) {
		edit(h, history.Leads, func(int, *history.Event) bool { return false })
	}},
	{"healed 56 s late", validity.Injections, func(h *history.History) { at(h, history.Healed, 56*time.Second) }},
	{"injected at another time", validity.Injections,
		func(h *history.History) { at(h, history.Injected, -2*time.Second) }},
	{"another fault", validity.Injections, func(h *history.History) {
		edit(h, history.Injected, func(_ int, e *history.Event) bool { e.Subject = "quorum-loss"; return true })
	}},
	{"one injection too few", validity.Injections, func(h *history.History) {
		edit(h, history.Injected, func(n int, _ *history.Event) bool { return n > 0 })
	}},
	{"verified before it was injected", validity.Observed, func(h *history.History) { at(h, history.Verified, -30*time.Second) }},
	{"lost packets where none were planned", validity.Traffic, func(h *history.History) { carried(h, "lost", 100_000) }},
	{"a million were cut off without a cut", validity.Traffic, func(h *history.History) {
		cut := 1e6 // that are still to be added, on the first path that had no cut, and to all links
		edit(h, history.Path, func(_ int, e *history.Event) bool {
			if e.Data["cut"] == 0 {
				e.Data["cut"], e.Data["packets"], cut = cut, e.Data["packets"]+cut, 0
			}
			return true
		})
		edit(h, history.Links, func(_ int, e *history.Event) bool {
			e.Data["cut"], e.Data["packets"] = e.Data["cut"]+1e6-cut, e.Data["packets"]+1e6-cut
			return true
		})
	}},
	{"the links carried nothing", validity.Traffic, func(h *history.History) {
		for _, k := range []history.EventKind{history.Path, history.Links} {
			edit(h, k, func(_ int, e *history.Event) bool {
				for _, name := range []string{"packets", "lost", "cut", "overflow"} {
					e.Data[name] = 0
				}
				return true
			})
		}
	}},
	{"a path was not probed", validity.Probes, func(h *history.History) {
		edit(h, history.Probe, func(n int, _ *history.Event) bool { return n != 1 })
	}},
	{"probes of 5 s, with bounds to match", validity.Probes, func(h *history.History) {
		edit(h, history.Probe, func(_ int, e *history.Event) bool {
			for _, name := range []string{"p50_ms", "p99_ms", "from_ms", "to_ms"} {
				if _, there := e.Data[name]; there {
					e.Data[name] += 5000
				}
			}
			return true
		})
	}},
	{"no final reads", validity.Final, func(h *history.History) {
		h.Ops = slices.DeleteFunc(h.Ops, func(o history.Op) bool { return o.Stage == history.Final })
	}},
	{"no final reads of one member", validity.Final, func(h *history.History) {
		h.Ops = slices.DeleteFunc(h.Ops, func(o history.Op) bool { return o.Stage == history.Final && o.Client == "n2" })
	}},
	{"a read that returned an hour later", validity.Times, func(h *history.History) {
		i := slices.IndexFunc(h.Ops, func(o history.Op) bool { return o.Kind == history.Read && o.Outcome == history.OK })
		h.Ops[i].Return += time.Hour
	}},
	{"due after it was called", validity.Times, func(h *history.History) {
		for i := range h.Ops {
			if h.Ops[i].Stage == history.Final {
				h.Ops[i].Due = h.Ops[i].Return
			}
		}
	}},
	{"a client that the plan does not have", validity.Clients, func(h *history.History) {
		o := h.Ops[len(h.Ops)/2]
		o.Client = "c99"
		h.Ops = append(h.Ops, o)
	}},
	{"two puts at one revision", validity.ChangeLog, func(h *history.History) {
		h.Changes[9].Revision = h.Changes[8].Revision
	}},
	{"changes out of order", validity.ChangeLog, func(h *history.History) {
		h.Changes[8], h.Changes[9] = h.Changes[9], h.Changes[8]
	}},
	{"passes of no files", validity.Passes, func(h *history.History) {
		for i := range h.Passes {
			for k := range h.Passes[i].Nodes {
				n := &h.Passes[i].Nodes[k]
				n.Files = 0
				n.Dirs = 0
				n.Bytes = 0
			}
		}
	}},
	{"no worker's report", validity.Passes, func(h *history.History) {
		edit(h, history.Worked, func(int, *history.Event) bool { return false })
	}},
	{"verified what nobody generated", validity.Passes, func(h *history.History) {
		for i := range h.Passes {
			h.Passes[i].Number += 7
		}
	}},
	{"a worker lost in a pass that is ok", validity.Passes, func(h *history.History) { h.Passes[0].Nodes[0].State = "lost" }},
	{"a pass that returned before it was called", validity.Passes, func(h *history.History) {
		h.Passes[0].Return = h.Passes[0].Call - time.Second
	}},
	{"passes that overlap", validity.Passes, func(h *history.History) { h.Passes[0].Return = h.Passes[1].Return }},
	{"two passes with one id", validity.Passes, func(h *history.History) { h.Passes[1].ID = h.Passes[0].ID }},
	{"a load that ended early", validity.Phases, func(h *history.History) {
		edit(h, history.Phase, func(_ int, e *history.Event) bool {
			if e.Subject == "drain" {
				e.At -= 3 * time.Second
			}
			return true
		})
	}},
	{"an injection that did not wait for its condition", validity.Injections, func(h *history.History) {
		edit(h, history.Triggered, func(int, *history.Event) bool { return false })
	}},
	{"triggered before a new leader led", validity.Injections, func(h *history.History) { at(h, history.Triggered, -100*time.Millisecond) }},
	{"half a revision", validity.Numbers, func(h *history.History) {
		edit(h, history.Hash, func(_ int, e *history.Event) bool { e.Data["revision"] += 0.5; return true })
	}},
	{"a member that the plan does not have", validity.Places, func(h *history.History) {
		edit(h, history.Up, func(n int, e *history.Event) bool {
			if n == 0 {
				e.Subject = "n9"
			}
			return true
		})
	}},
	{"a key without a first value", validity.Preload, func(h *history.History) {
		i := slices.IndexFunc(h.Ops, func(o history.Op) bool { return o.Stage == history.Preload && o.Outcome == history.OK })
		h.Ops = slices.Delete(h.Ops, i, i+1)
	}},
	{"one process for all operations", validity.Process, func(h *history.History) {
		for i := range h.Ops {
			h.Ops[i].Process = 0
		}
	}},
	{"served before its injection was healed", validity.Serving, func(h *history.History) { at(h, history.Served, -time.Second) }},
	{"no hash of one member", validity.Hashes, func(h *history.History) {
		edit(h, history.Hash, func(n int, _ *history.Event) bool { return n != 1 })
	}},
	{"compacted before the first pause was over", validity.Maintenance, func(h *history.History) {
		h.Events = append(h.Events, history.Event{Kind: history.Compacted, Subject: "n1", At: h.Events[0].At, Data: map[string]float64{"revision": 7}})
	}},
	{"a stream that was never opened", validity.Watches, func(h *history.History) {
		name := h.Notices[0].Stream
		h.Notices = slices.DeleteFunc(h.Notices, func(n history.Notice) bool { return n.Stream == name })
	}},
}

func TestPlantedDefects(t *testing.T) {
	tried := map[string]int{}
	for _, s := range subjectsOf(t) {
		for _, c := range planted {
			h := s.history(t)
			if c.want == validity.Passes && len(h.Passes) < 2 {
				continue // this run had no workers, or too short a load
			}
			if strings.Contains(c.name, "condition") || strings.HasPrefix(c.name, "triggered") {
				if !slices.ContainsFunc(h.Events, func(e history.Event) bool { return e.Kind == history.Triggered }) {
					continue
				}
			}
			if c.want == validity.Watches && len(h.Notices) == 0 || c.want == validity.Serving && !asked(h) {
				continue
			}
			c.do(h)
			adapt(h)
			tried[c.name]++
			found := validity.Violated(s.p, h)
			if !slices.ContainsFunc(found, func(d validity.Defect) bool { return d.Check == c.want }) {
				t.Errorf("%s, %s: want the validity check %s violated, found %v", s.name, c.name, c.want, found)
			}
			in := summary.InfoOfPlan(s.p, s.file, nil)
			in.FailedChecks = found
			if sum := summary.Of(h, in, nil); sum.Verdict == results.StatusValid {
				t.Errorf("%s, %s: valid in spite of %v", s.name, c.name, found)
			}
		}
	}
	doc, err := os.ReadFile(testenv.Path("docs/reference/checks.md"))
	require.NoError(t, err)
	for _, n := range validity.Names {
		if !strings.Contains(string(doc), fmt.Sprintf("\n| %s | ", n)) {
			t.Errorf("docs/reference/checks.md does not list the validity check %s", n)
		}
		if !slices.ContainsFunc(planted, func(p plant) bool { return p.want == n }) && !slices.ContainsFunc(stories, func(s story) bool { return s.want == string(n) }) {
			t.Errorf("no violation of the validity check %s is planted", n)
		}
	}
	for _, c := range planted {
		if tried[c.name] == 0 {
			t.Errorf("no recorded run is fit for %q", c.name)
		}
	}
}

// Revisions that contradict the order in which writes were acknowledged are the store's doing: the
// check of its history finds them.
func TestRevisionsAgainstTime(t *testing.T) {
	for _, s := range subjectsOf(t) {
		h := s.history(t)
		var writes []int
		for i, o := range h.Ops {
			if o.Stage == history.Load && o.Kind == history.Write && o.Revision != 0 {
				writes = append(writes, i)
			}
		}
		a := &h.Ops[writes[5]]
		b := &h.Ops[writes[len(writes)-5]]
		a.Revision, b.Revision = b.Revision, a.Revision
		for i := range h.Changes { // the store's own history agrees with the lie
			switch c := &h.Changes[i]; c.Revision {
			case a.Revision:
				c.Key = a.Key
				c.Value = history.Abridge(a.Value)
			case b.Revision:
				c.Key = b.Key
				c.Value = history.Abridge(b.Value)
			}
		}
		for _, c := range s.p.Checks() {
			if c.Name == "durable" {
				if r := runRecovering(t.Context(), c, h); r.Verdict != check.Invalid {
					t.Errorf("%s: %s: %s", s.name, r.Verdict, r.Detail)
				}
			}
		}
		if v, why, _ := s.verdict(t, h); v == results.StatusValid {
			t.Errorf("%s is %s: %s", s.name, v, why)
		}
	}
}

// The exit of a process and a question that it no longer answers are timed apart, so either may come first.
func TestExitBeforeItsSilence(t *testing.T) {
	tried := 0
	for _, s := range subjectsOf(t) {
		h := s.history(t)
		i := slices.IndexFunc(h.Events, func(e history.Event) bool { return e.Kind == history.Down })
		if i < 0 {
			continue
		}
		tried++
		twice := func() bool {
			return slices.ContainsFunc(validity.Violated(s.p, h), func(d validity.Defect) bool { return d.Check == validity.Leaders })
		}
		down := h.Events[i]
		if h.Events = slices.Insert(h.Events, i, down); !twice() && !s.p.Simulated {
			t.Errorf("%s: a member may cease to answer twice in a row", s.name)
		}
		if h.Events[i] = history.NewExited(down.Subject, os.ErrClosed).When(down.At); twice() {
			t.Errorf("%s: %v", s.name, validity.Violated(s.p, h))
		}
	}
	if tried == 0 {
		t.Error("no record has a member that is down")
	}
}
