package figure

import (
	"fmt"
	"reflect"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results/judge/numbers"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

func TestHearings(t *testing.T) {
	h, info := resultstest.Scene{Ops: 900, Duration: 9 * time.Second, Seed: 1}.ManyFaults()
	r := numbers.NewReading(h, info)
	var got []string
	for _, x := range reachabilities(r) {
		got = append(got, fmt.Sprintf("%.1f-%.1f x%d led by %s dead %v paused %v, %d paths: %v", r.Since(x.from), r.Since(x.to), x.times, x.leader, x.dead, x.paused, len(x.links), x.details))
	}
	want := []string{
		"1.0-1.5 x2 led by n2 dead [] paused [], 2 paths: [cut n2 and n3 from each other]",
		"2.0-2.5 x1 led by n2 dead [] paused [], 4 paths: [n2 is heard by nobody]",
		"3.0-3.5 x1 led by n2 dead [] paused [], 12 paths: [isolated n2]",
		"4.0-4.5 x1 led by n2 dead [] paused [], 2 paths: [30 % loss between n2 and n3]",
		"5.0-5.5 x1 led by n2 dead [n2] paused [], 0 paths: [killed n2]",
		"6.0-6.5 x1 led by n2 dead [] paused [n2], 0 paths: [paused n2]",
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got\n%q\nwant\n%q", got, want)
	}
	links := reachabilities(r)[3].links
	if links[link.Path{From: "n2", To: "n3"}].Shape != "loss 30%" {
		t.Errorf("the lossy link is %v", links)
	}
	f, _ := newView(r, summary.Of(h, info, nil)).network()
	png, err := f.PNG(canvas.Page)
	assert.NoError(t, err, "drawn")
	assert.GreaterOrEqual(t, len(png), 10_000, "drawn")
}

// A state has the leader of its end, also if the next fault's effect is recorded before that fault.
func TestStateHasItsLastLeader(t *testing.T) {
	const ms = time.Millisecond
	for _, lost := range []time.Duration{4999 * ms, 5001 * ms} {
		h := &history.History{Events: []history.Event{
			history.NewLeads("n1", 2), history.NewPhase("load"), history.NewHeld(0, "n1", history.Dead).When(2000 * ms),
			history.NewLeads("n2", 3).When(3000 * ms), history.NewLeaderless().When(lost),
			history.NewHeld(1, "n2", history.Dead).When(5000 * ms), history.NewPhase("drain").When(9000 * ms),
		}}
		all := reachabilities(numbers.NewReading(h, summary.Info{Duration: 9000 * ms}))
		if assert.Len(t, all, 2, "lost at %v: want n2 as the leader, and then none", lost) {
			assert.Equal(t, "n2", all[0].leader, "lost at %v: want n2 as the leader, and then none", lost)
			assert.Empty(t, all[1].leader, "lost at %v: want n2 as the leader, and then none", lost)
		}
	}
}
