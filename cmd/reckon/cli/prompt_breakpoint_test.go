package cli

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
)

func TestPoints(t *testing.T) {
	h := &history.History{Events: []history.Event{
		history.NewPhase("load").When(4 * time.Second),
		history.NewLeads("n2", 2).When(5 * time.Second),
		history.NewLeads("n1", 3).When(7 * time.Second),
	}}
	wrong := []check.Result{
		{Name: "durable", Verdict: check.Valid, Evidence: []history.Op{{Return: time.Second}}},
		{Name: "linearizable", Verdict: check.Invalid, Evidence: []history.Op{{Call: 6 * time.Second, Return: 8 * time.Second}, {Call: 9 * time.Second}}},
	}
	control := []check.Result{{Name: "linearizable", NotGuaranteed: true, Verdict: check.Invalid, Evidence: wrong[1].Evidence}}
	for _, c := range []struct {
		point  string
		checks []check.Result
		want   time.Duration
		err    string
	}{
		{point: "2.5s", want: 6500 * time.Millisecond},
		{point: "fault", err: `has 0 events "struck"`},
		{point: "leads", want: 5 * time.Second},
		{point: "leads:2", want: 7 * time.Second},
		{point: "leads:3", err: `has 2 events "leads", not 3`},
		{point: "leads:0", err: "from 1 on"},
		{point: "lead", err: `did you mean "leads"?`},
		{point: "invalid", checks: wrong, want: 9 * time.Second},
		{point: "invalid", checks: wrong[:1], err: "no operation of this run shows that a guarantee is violated"},
		{point: "invalid", checks: control, err: "no operation of this run shows that a guarantee is violated"},
		{point: "5", err: "a time such as 2.5s"},
	} {
		p, err := ParseBreakpoint(c.point)
		var got time.Duration
		if err == nil {
			got, err = p.Find(h, c.checks)
		}
		assert.Equal(t, c.want, got, c.point)
		if assert.Equal(t, c.err == "", err == nil, c.point) {
			assert.False(t, err != nil && !strings.Contains(err.Error(), c.err),
				"%s: %v, %v; want %v, %q", c.point, got, err, c.want, c.err)
		}
	}
}
