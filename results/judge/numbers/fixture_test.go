package numbers

import (
	"encoding/json"
	"errors"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// The tables of this package give instants in seconds since the start of the load, as a summary does.

type spanList = [][2]float64

// unhealed is the time of a heal that did not happen.
const unhealed = -1

var (
	threeNodes = []string{"n1", "n2", "n3"}
	errSilent  = errors.New("no answer")
)

func seconds(s float64) time.Duration { return time.Duration(math.Round(s*1e6)) * time.Microsecond }

// instant returns the time since the epoch. The load begins at 100 s, so that the two scales cannot be confused.
func instant(s float64) time.Duration { return seconds(100 + s) }

func eventAt(s float64, e history.Event) history.Event { return e.When(instant(s)) }

// readingOf returns the Reading of a load of 20 s, in a record that ends at 30 s. It has three nodes by default.
func readingOf(info Info, ops []history.Op, events ...history.Event) *Reading {
	info.Duration = 20 * time.Second
	if info.Nodes == nil {
		info.Nodes = threeNodes
	}
	events = append(slices.Clone(events), eventAt(0, history.NewPhase("load")), eventAt(30, history.NewPhase("done")))
	return NewReading(&history.History{Ops: ops, Events: byTime(events)}, info)
}

// opsOf returns one operation of c1 through n1 that is like o. It is a list, so that tables can concatenate them.
func opsOf(due, returned float64, o history.Op) []history.Op {
	o.Due = instant(due)
	o.Call = instant(due)
	o.Return = instant(returned)
	o.Client = "c1"
	o.Via = "n1"
	return []history.Op{o}
}

func okRead(due, returned float64) []history.Op {
	return opsOf(due, returned, history.Op{Outcome: history.OK})
}

func okWrite(due, returned float64) []history.Op {
	return opsOf(due, returned, history.Op{Kind: history.Write, Outcome: history.OK})
}

func lostWrite(due, returned float64) []history.Op {
	return opsOf(due, returned, history.Op{Kind: history.Write, Outcome: history.Unknown})
}

// refusal returns a keep-alive whose lease is gone.
func refusal(due, returned float64) []history.Op {
	return opsOf(due, returned, history.Op{
		Kind: history.Write, Verb: history.KeepAlive, Outcome: history.Failed, Error: "requested lease not found",
	})
}

// steady returns operations that are due at the interval in [from, to), and each take that long.
func steady(op func(due, returned float64) []history.Op, from, to, every, took float64) (all []history.Op) {
	for i := range int(math.Round((to - from) / every)) {
		due := from + float64(i)*every
		all = append(all, op(due, due+took)...)
	}
	return all
}

// withEdit returns all operations, changed by edit.
func withEdit(edit func(*history.Op), ops ...[]history.Op) []history.Op {
	all := slices.Concat(ops...)
	for i := range all {
		edit(&all[i])
	}
	return all
}

func sentVia(member string, ops ...[]history.Op) []history.Op {
	return withEdit(func(o *history.Op) { o.Via = member }, ops...)
}

func sentBy(client string, ops ...[]history.Op) []history.Op {
	return withEdit(func(o *history.Op) { o.Client = client }, ops...)
}

func inStage(stage history.Stage, ops ...[]history.Op) []history.Op {
	return withEdit(func(o *history.Op) { o.Stage = stage }, ops...)
}

func afterLockWait(waited float64, ops ...[]history.Op) []history.Op {
	return withEdit(func(o *history.Op) {
		o.Lock = "l"
		o.Waited = seconds(waited)
	}, ops...)
}

// faultEvents returns the events of fault n, which has the effects from acted until healed.
func faultEvents(n int, acted, healed float64, effects ...history.Event) (all []history.Event) {
	for _, e := range effects {
		if e.Kind == history.Degraded {
			e = history.NewDegraded(n, e.Overlay, "")
		}
		e.Data["strike"] = float64(n)
		all = append(all, eventAt(acted, e))
	}
	all = append(all, eventAt(acted, history.NewInjected(history.Injection{Number: n})))
	if healed == unhealed {
		return all
	}
	for _, e := range effects {
		undo := history.NewReleased(n, e.Subject, e.State)
		if e.Kind == history.Degraded {
			undo = history.NewRestored(n, e.Overlay, "")
		}
		all = append(all, eventAt(healed, undo))
	}
	return append(all, eventAt(healed, history.NewHealed(n, "")))
}

func killing(node string) history.Event   { return history.NewHeld(0, node, history.Dead) }
func pausing(node string) history.Event   { return history.NewHeld(0, node, history.Paused) }
func diskFault(node string) history.Event { return history.NewHeld(0, node, history.BadSector) }

// impairing returns an overlay on paths such as "n1>n2". "n1-n2" stands for both directions. It cuts the paths if the
// shape is "".
func impairing(shape, paths string) history.Event {
	var overlay []history.Layer
	for p := range strings.FieldsSeq(paths) {
		overlay = append(overlay, history.Layer{From: p[:2], To: p[3:], Cut: shape == "", Shape: shape})
		if p[2] == '-' {
			overlay = append(overlay, history.Layer{From: p[3:], To: p[:2], Cut: shape == "", Shape: shape})
		}
	}
	var e history.Event // reading a record derives the numbers from the text
	line, err := json.Marshal(history.NewDegraded(0, overlay, ""))
	if err != nil || json.Unmarshal(line, &e) != nil {
		panic("the overlay cannot be recorded")
	}
	return e
}

func cutting(paths string) history.Event { return impairing("", paths) }

func leading(s float64, node string, term uint64) []history.Event {
	return []history.Event{eventAt(s, history.NewLeads(node, term))}
}

// faultAt returns k with its times.
func faultAt(acted, healed float64, k results.Injection) results.Injection {
	k.Acted = &acted
	k.InEffect = &acted
	if healed != unhealed {
		k.Healed = &healed
	}
	return k
}

func killOf(nodes ...string) *results.Action {
	return &results.Action{Kind: results.Killed, Hosts: nodes}
}

func isolationOf(host string) *results.Action {
	return &results.Action{Kind: results.Partitioned, Hosts: []string{host}, Rest: "all others"}
}

// downtime returns an outage of all clients, or of the client, member or region with that name.
func downtime(of string, from, to float64) results.Downtime {
	d := results.Downtime{Scope: results.OfRegion, Of: of, From: from, Length: 1e3 * (to - from)}
	switch {
	case of == "":
		d.Scope = results.OfAll
	case of[0] == 'c':
		d.Scope = results.OfClient
	case of[0] == 'n':
		d.Scope = results.OfMember
	}
	return d
}

var fraction = regexp.MustCompile(`\d+\.\d+`)

// expect compares values by their JSON, so it sees only exported fields. It ignores rounding errors, and the difference
// between nil and empty lists.
func expect[T any](t *testing.T, name string, got, want T) {
	t.Helper()
	encode := func(v T) string {
		b, err := json.Marshal(v)
		require.NoError(t, err)
		return fraction.ReplaceAllStringFunc(strings.ReplaceAll(string(b), "[]", "null"), func(s string) string {
			f, _ := strconv.ParseFloat(s, 64)
			return strconv.FormatFloat(math.Round(f*1e6)/1e6, 'f', -1, 64)
		})
	}
	if got, want := encode(got), encode(want); got != want {
		t.Errorf("%s: got %s, want %s", name, got, want)
	}
}
