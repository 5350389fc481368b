package apprecord

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
)

// compare takes series of views that are separated by "|". Their lines are separated by spaces, and "!" fails.
func compare(old, fresh string) *ViewComparer {
	parse := func(text string) ViewRecorder {
		if text == "!" {
			return NewView("", "exit status 1")
		}
		return NewView(strings.ReplaceAll(text, " ", "\n"), "")
	}
	c := &ViewComparer{}
	for text := range strings.SplitSeq(old, "|") {
		c.Old = append(c.Old, parse(text))
	}
	for i, text := range strings.Split(fresh, "|") {
		if fresh == "" || c.AddFresh(parse(text), time.Duration(i+1)*time.Second) {
			break
		}
	}
	return c
}

func TestRule(t *testing.T) {
	const kept, broken, unchecked = RuleKept, RuleBroken, RuleUnchecked
	for _, c := range []struct {
		name, old, fresh string
		want             history.Step
		diff             string
	}{
		{"the same", "A B", "A B", kept, ""},
		{"another order", "[ B, A ]", "[ A, B ]", kept, ""},
		{"a slow start", "A B", "!||A|A B", kept, ""},
		{"its old lease has to expire", "A", "A A|A A|A A|A", kept, ""},
		{"a reload", "A|A|", "A|A", kept, ""},
		{"both have no file", "!", "!|!", kept, ""},
		{"a missed deletion", "A B", "A|A", broken, "- B"},
		{"a missed creation", "A", "|A B|A B|A B", broken, "+ B"},
		{"old values", "A=1 B=1", "A=2 B=2|A=2 B=2", broken, "- A=1 + A=2 - B=1 + B=2"},
		{"a duplicate", "A A", "A|A", broken, "- A"},
		{"only the old one fails", "!", "A|A", broken, "- (exit status 1) + A"},
		{"a clock", "A1", "A2|A3|A4", unchecked, "- A1 + A4"},
		{"still loading", "A B", "|||A|A", unchecked, "- B"},
		{"one fresh view", "A", "B", unchecked, "- A + B"},
		{"no fresh view", "A", "", unchecked, ""},
	} {
		comparer := compare(c.old, c.fresh)
		recorded := comparer.Comparison("app on c1").Event()
		events := JudgeViews([]history.Event{recorded})
		_, diff, _ := strings.Cut(comparer.Diff("app on c1"), "\n")
		diff = strings.Join(strings.Fields(diff), " ")
		assert.Equal(t, c.want, events[0].Step, c.name)
		assert.Equal(t, c.diff, diff, c.name)
		isUndecided := slices.ContainsFunc(events, func(e history.Event) bool { return e.Step == Stalled })
		text := fmt.Sprint(recorded, events)
		assert.False(t, strings.ContainsAny(text, "AB"), "%s: recorded %s", c.name, text)
		assert.Equal(t, c.want == unchecked, isUndecided, c.name)
	}
}

func TestViewThatTheChangeDidNotAlterIsStale(t *testing.T) {
	if got := JudgeViews([]history.Event{ViewComparison{Unaltered: true}.Event()})[0].Step; got != RuleBroken {
		t.Errorf("got %s, want %s", got, RuleBroken)
	}
}

func TestWorstInstanceDecides(t *testing.T) {
	same := ViewComparison{}.Event()
	unknown := ViewComparison{Obstacle: "x"}.Event()
	stale := ViewComparison{Stale: 1}.Event()
	for want, events := range map[history.Step][]history.Event{
		RuleUnchecked: {unknown, same}, RuleBroken: {stale, unknown, same},
	} {
		if got := JudgeViews(events)[0].Step; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func FuzzView(f *testing.F) {
	f.Add("a\nb\nb", "b,\r\nc")
	f.Fuzz(func(t *testing.T, old, fresh string) {
		a := NewView(old, "")
		b := NewView(fresh, "")
		if !a.without(a.without(b)).Equal(b.without(b.without(a))) {
			t.Errorf("%q and %q disagree about their common lines", a, b)
		}
	})
}

func TestOrderWithinALine(t *testing.T) {
	for _, c := range []struct {
		old, fresh string
		same       bool
	}{
		{`{"z": "1", "a": "2"}`, `{"a": "2", "z": "1"}`, true},
		{`[{"id":"b"},{"id":"a"}]`, `[{"id":"a"},{"id":"b"}]`, true},
		{"peers=b:80,a:80", "peers=a:80,b:80", true},
		{"[b a]\n[aa]", "[a b]\n[aa]", true},
		{`["a","b"]`, `["a"]`, false},
		{`["a","a"]`, `["a"]`, false},
		{"a 10.0.1.2", "a 10.0.2.1", false},
		{"a=1\nb=2", "a=2\nb=1", false},
	} {
		if got := NewView(c.old, "").Equal(NewView(c.fresh, "")); got != c.same {
			t.Errorf("%q equals %q: %v", c.old, c.fresh, got)
		}
	}
}
