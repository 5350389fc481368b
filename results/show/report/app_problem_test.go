package report

import (
	"fmt"
	"iter"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

const c1, c2 = "app on c1", "app on c2"

// listAfterFault returns the problems of a run with a fault at 2 s. c1 logs one of the lines in each second from 0.
func listAfterFault(log []string, events ...history.Event) []AppProblem {
	return AppProblems(append([]history.Event{
		apprecord.New(apprecord.Started, c1, ""), apprecord.New(apprecord.Started, c2, ""),
		history.NewInjected(history.Injection{Fault: "cut", Target: "cut c1"}).When(2 * time.Second),
	}, events...), func(source string) iter.Seq[results.LogLine] {
		var lines []results.LogLine
		for i, text := range log {
			if source == "app-c1" {
				lines = append(lines, results.LogLine{At: time.Duration(i) * time.Second, Message: text})
			}
		}
		return slices.Values(lines)
	})
}

func lostWatch(instance string) history.Event {
	return apprecord.NewProblem(apprecord.Problem{
		Rule: apprecord.Watches, Instance: instance, What: "stopped",
		Evidence: []apprecord.Evidence{{At: 5 * time.Second, Text: "cancelled"}},
	})
}

func TestQuotedLogLines(t *testing.T) {
	for name, c := range map[string]struct{ instance, log, want string }{
		"the nearest":             {c1, "a,b,c,d,e,f,g", "e,f"},
		"nothing new":             {c1, "tick 1,id=7f,tick 2,id=a3,tick 3", ""},
		"one line of a storm":     {c1, "a,a,retry 1,retry 2,retry 3", "retry 1"},
		"about the watch":         {c1, "a,a,Watch closed,b,c,d", "Watch closed"},
		"not about another rule":  {c1, "a,a,panic,a,a,lease lost", "panic"},
		"not of another instance": {c2, "a,b,c", ""},
		"of a group of services":  {"web+app", "a,b,c", "c"},
	} {
		var got []string
		for _, l := range listAfterFault(strings.Split(c.log, ","), lostWatch(c.instance))[0].Lines {
			if l.Anchor != "" {
				got = append(got, strings.TrimPrefix(l.Text, "log of c1: "))
			}
		}
		if strings.Join(got, ",") != c.want {
			t.Errorf("%s: %q, want %s", name, got, c.want)
		}
	}
}

func TestEachFailureHasATimeline(t *testing.T) {
	broken := apprecord.NewFinding(apprecord.Watches.Judge(apprecord.Problem{What: "a sentence"})).When(9 * time.Second)
	exit := apprecord.NewExit(c1, "status 1", "").When(3 * time.Second)
	for want, events := range map[string][]history.Event{
		"the application broke the rule watches | fault: cut c1 | a sentence": {broken},
		"app on c2 did not serve | fault: cut c1 | 503": {
			exit, apprecord.New(apprecord.GaveUp, c2, "503").When(broken.At),
		},
		"app on c1 stopped | fault: cut c1 | fault ended: cut c1 | cancelled": {
			history.NewHealed(0, "cut").When(exit.At), broken, lostWatch(c1),
		},
		"app on c1 stopped | fault: cut c1 | app on c1 exited: status 1 | " +
			"app on c1 exited: status 1 (the last of 3 exits) | cancelled": {exit, exit, exit, lostWatch(c1)},
	} {
		var got []string
		for _, p := range listAfterFault(nil, events...) {
			got = append(got, p.String())
			for _, l := range p.Lines {
				got = append(got, l.Text)
			}
		}
		if strings.Join(got, " | ") != want {
			t.Errorf("%q, want %s", got, want)
		}
	}
}

func TestCrashesWarn(t *testing.T) {
	for _, c := range []struct {
		status, logged string
		at             time.Duration // of that line; the exit is at 9 s
		want           string
	}{
		{"exit status 2", "panic: nil map", 9, "log of c1: panic: nil map"},
		{"exit status 1", "Traceback (most recent call last):\nKeyError", 9, "... KeyError"},
		{"signal: segmentation fault", "working", 9, "app on c1 exited: signal: segmentation fault"},
		{"exit status 1", "the lease is lost", 9, ""},
		{"exit status 1", "Traceback (most recent call last):", 3, ""},
		{"exit status 0", "panic: recovered", 9, ""},
	} {
		events := []history.Event{
			apprecord.New(apprecord.Killed, "app on c1", ""),
			apprecord.NewExit("app on c1", c.status, "").When(9 * time.Second),
		}
		got := ""
		for _, p := range AppProblems(events, func(string) iter.Seq[results.LogLine] {
			var lines []results.LogLine
			for text := range strings.SplitSeq(c.logged, "\n") {
				lines = append(lines, results.LogLine{At: c.at * time.Second, Message: text})
			}
			return slices.Values(lines)
		}) {
			got += fmt.Sprint(p.Warning, p.Lines)
		}
		assert.Equal(t, c.want == "", got == "", "%s after %q: want a warning only with %q", c.status, c.logged, c.want)
		assert.Contains(t, got, c.want, "%s after %q: want a warning only with %q", c.status, c.logged, c.want)
		assert.False(t, strings.HasPrefix(got, "false"),
			"%s after %q: got %q, want a warning only with %q", c.status, c.logged, got, c.want)
	}
}

func TestFailedProbeShowsItsBeginningAndNoGuess(t *testing.T) {
	probe := func(instance string, second time.Duration, answer string) history.Event {
		p := apprecord.Probe{Return: second * time.Second, OK: answer == ""}
		return apprecord.NewProbe(apprecord.Probed, instance, p, answer)
	}
	events := []history.Event{
		probe(c1, 3, "busy"), probe(c1, 4, ""), probe(c1, 5, "wrong"), probe(c2, 6, ""), probe(c1, 7, "worse"),
		apprecord.New(apprecord.GaveUp, c1, "down").When(8 * time.Second), probe(c1, 9, ""),
	}
	p := listAfterFault(nil, events...)[0]
	want := AppProblemLine{At: 5 * time.Second, Text: "its probe began to fail: wrong"}
	if assert.Len(t, p.Lines, 3, "want %v in the middle and no remedy", want) {
		assert.Equal(t, want, p.Lines[1], "want %v in the middle and no remedy", want)
		assert.Empty(t, p.Remedy+p.Rule.Remedy(), "want %v in the middle and no remedy", want)
	}
	events[0] = apprecord.New(apprecord.Unprobed, c1, "")
	if got := listAfterFault(nil, events...)[0].Lines; len(got) != 2 {
		t.Errorf("without a probe: got %v, want no line about one", got)
	}
}
