package apprecord

import (
	"reflect"
	"testing"

	"github.com/reckon-bench/reckon/reckon/history"
)

func FuzzExplanations(f *testing.F) {
	f.Add(NewProblem(Problem{Watches, "app on c1", "stopped", "a\n/", []Evidence{{1, "b"}}, "c", nil, true}).Detail)
	f.Add(NewCoverage(Coverage{"watches", []string{"cfg/"}}).Detail)
	f.Add(NewLane(Lane{"app on c1", "cfg/", true, []Span{{Held, 1, 2}}}).Detail)
	f.Fuzz(func(t *testing.T, text string) {
		events := []history.Event{New(ProblemFound, "", text), New(Covered, "", text), New(LaneDrawn, "", text)}
		wantRoundTrip(t, events, ProblemsIn, NewProblem)
		wantRoundTrip(t, events, CoverageIn, NewCoverage)
		wantRoundTrip(t, events, LanesIn, NewLane)
	})
}

func wantRoundTrip[T any](
	t *testing.T, events []history.Event, decode func([]history.Event) []T, encode func(T) history.Event,
) {
	for _, v := range decode(events) {
		if again := decode([]history.Event{encode(v)}); !reflect.DeepEqual(again, []T{v}) {
			t.Errorf("%+v became %+v", v, again)
		}
	}
}
