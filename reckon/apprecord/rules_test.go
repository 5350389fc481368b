package apprecord

import (
	"testing"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
)

func TestCheckRules(t *testing.T) {
	connected := New(Connected, Instance("app", "c1"), "")
	judged := func(leader Finding, more ...history.Event) []history.Event {
		return append(more, NewFinding(Registrations.Kept()), NewFinding(Watches.Kept()),
			NewFinding(Updates.Unchecked("nothing changed")), NewFinding(leader))
	}
	broken := func(r Rule) history.Event { return NewFinding(r.Judge(Problem{What: "lost it"})) }
	for title, c := range map[string]struct {
		events          []history.Event
		want, wantBasic check.Verdict
	}{
		"kept":            {judged(Leader.Kept(), connected), check.Valid, check.Valid},
		"broken":          {judged(Leader.Judge(Problem{What: "two leaders"}), connected), check.Invalid, check.Invalid},
		"lost key":        {judged(Leader.Kept(), connected, broken(Registrations)), check.Invalid, check.Invalid},
		"lost watch":      {judged(Leader.Kept(), connected, broken(Watches)), check.Invalid, check.Valid},
		"never connected": {judged(Leader.Kept()), check.Unknown, check.Valid},
		"not judged":      {[]history.Event{connected}, check.Unknown, check.Unknown},
	} {
		if got := CheckRules(&history.History{Events: c.events}); got.Verdict != c.want {
			t.Errorf("%s: %v, want %v", title, got, c.want)
		}
		if got := CheckBasicRules(&history.History{Events: c.events}); got.Verdict != c.wantBasic {
			t.Errorf("%s: the basic rules are %v, want %v", title, got, c.wantBasic)
		}
	}
}
