package check

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
)

func TestOnlyAFaultOnTheWorkerExplainsAMissingResult(t *testing.T) {
	held := func(host string, from, to time.Duration) []history.Event {
		return []history.Event{
			history.NewHeld(0, host, history.Dead).When(from * time.Second),
			history.NewInjected(history.Injection{PlannedFrom: from * time.Second}).When(from * time.Second),
			history.NewVerified(0, history.EndHealed, host, "").When(to * time.Second),
		}
	}
	rebuilt := func(at time.Duration) history.Event { return history.NewSalvaged("n1", 5).When(at * time.Second) }
	reconciles := history.NewWorked("a", history.Finished, "1").Reconciling()
	const hung = "worker a kept its lease, but gave no result of verify 1 (2) in time"
	for name, tc := range map[string]struct {
		events []history.Event
		want   string // the reason for Unknown; "" for Valid
	}{
		"no fault":                      {nil, hung},
		"a killed node":                 {held("n1", 5, 15), hung},
		"another worker":                {held("b", 5, 15), hung},
		"the worker, before the pass":   {held("a", 5, 9), hung},
		"the worker, after the pass":    {held("a", 71, 75), hung},
		"the worker, as the pass began": {held("a", 5, 15), ""},
		"the worker, within the pass":   {held("a", 11, 12), ""},
		"a command on its host":         {[]history.Event{history.NewTyped("a", "kill", 0, 0)}, ""},
		"a rebuild in the pass":         {[]history.Event{rebuilt(20), reconciles}, ""},
		"a rebuild before it":           {[]history.Event{rebuilt(5), reconciles}, hung},
		"that in an earlier release":    {[]history.Event{rebuilt(5)}, ""},
	} {
		late := lostIn(pass("2", "verify", 1))
		late.Call = 10 * time.Second
		late.Return = 70 * time.Second
		late.Nodes[0].State = "not completed"
		passes := []history.Pass{pass("1", "generate", 1), late, atLast(pass("3", "verify", 1))}
		got := Passes(&history.History{Passes: passes, Events: slices.Concat(worked(passes...), tc.events)})
		want := Unknown
		if tc.want == "" {
			want = Valid
		}
		assert.Equal(t, want, got.Verdict, name)
		assert.Contains(t, got.Detail, tc.want, name)
	}
}

func TestALeaseThatIsLostBeforeAnyFaultIsUnknown(t *testing.T) {
	links := func(t history.Traffic) history.Event { return history.NewLinks("userspace", "", t, nil) }
	lossless := links(history.Traffic{Packets: 9, Cut: 1})
	fault := func(from, to time.Duration) history.Event {
		return history.NewInjected(history.Injection{Took: (to - from) * time.Second}).When(to * time.Second)
	}
	defragmented := history.NewDefragmented("n1", 20*time.Second, nil).When(25 * time.Second)
	for name, tc := range map[string]struct {
		events []history.Event
		want   Verdict
	}{
		"no fault":                {[]history.Event{lossless}, Unknown},
		"a later fault":           {[]history.Event{lossless, fault(21, 22)}, Unknown},
		"an earlier fault":        {[]history.Event{lossless, fault(1, 2)}, Valid},
		"a fault that takes long": {[]history.Event{lossless, fault(12, 30)}, Valid},
		"a fault that failed":     {[]history.Event{lossless, {Kind: history.Missed, At: time.Minute}}, Valid},
		"a defragmentation":       {[]history.Event{lossless, defragmented}, Valid},
		"lossy links":             {[]history.Event{links(history.Traffic{Lost: 1})}, Valid},
		"saturated links":         {[]history.Event{links(history.Traffic{Overflow: 1})}, Valid},
		"links without a counter": {nil, Valid},
	} {
		lost := lostIn(pass("2", "verify", 1))
		lost.Call = 10 * time.Second
		lost.Return = 20 * time.Second
		passes := []history.Pass{pass("1", "generate", 1), lost, atLast(pass("3", "verify", 1))}
		got := Passes(&history.History{Passes: passes, Events: slices.Concat(worked(passes...), tc.events)})
		named := strings.HasPrefix(got.Detail, "worker a lost its lease")
		assert.Equal(t, tc.want, got.Verdict, "%s: %s", name, got)
		assert.Equal(t, tc.want == Unknown, named, "%s: %s", name, got)
	}
}

func TestWorkerThatEndedExcusesOnlyLaterPasses(t *testing.T) {
	for exit, want := range map[time.Duration]Verdict{time.Second: Unknown, time.Minute: Invalid} {
		passes := []history.Pass{pass("1", "generate", 1), pass("2", "verify", 1)}
		passes[1].Outcome = history.Unknown
		passes[1].Return = 2 * time.Second
		events := append(worked(passes...), history.NewWorkerExited("a", "exit status 2").When(exit))
		got := Passes(&history.History{Passes: passes, Events: events})
		assert.Equal(t, want, got.Verdict, "an exit at %v", exit)
		assert.False(t, want == Unknown && got.Detail != "worker a ended by itself: exit status 2",
			"an exit at %v: got %s, want %s", exit, got, want)
	}
}
