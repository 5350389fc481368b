package cluster

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/link"
)

const (
	millisecond = time.Millisecond
	slack       = 500 * millisecond
)

// stopped is a clock that stands still.
type stopped struct{}

func (stopped) Now() time.Duration { return 0 }

func path(from, to string) link.Path { return link.Path{From: from, To: to} }

// A probe that came after the links were told to heal says nothing of the cut; one that came before
// says that it lets packets through.
func TestProbesAfterTheHeal(t *testing.T) {
	arrived := func(came ...time.Duration) *Train {
		return newTrain(path("n1", "n2"), cutProbes, came...)
	}
	for _, c := range []struct {
		b          *Train
		said, want string
	}{
		{arrived(), "5 probes on n1>n2 were cut and none arrived", ""},
		{arrived(11*millisecond, 12*millisecond), "3 probes on n1>n2 were cut and none arrived", ""},
		{arrived(10*millisecond, 10*millisecond, 11*millisecond, 11*millisecond, 12*millisecond), "the links counted 5 packets or more as cut on n1>n2, whose probes met the heal", ""},
		{arrived(9*millisecond, 11*millisecond), "", "1 of 5 probes came through n1>n2, which is cut"},
	} {
		v := NewVerifier(VerifierConfig{Prober: NewProber(stopped{}, nil)})
		said, err := v.checkNoneArrived([]*Train{c.b}, nil, 10*millisecond)
		got := fmt.Sprint(err)
		assert.Equal(t, c.said, said, c.said+c.want)
		assert.False(t, c.want == "" && err != nil, "%s: said %q, %v", c.said+c.want, said, err)
		assert.False(t, c.want != "" && got != c.want, "%s: said %q, %v", c.said+c.want, said, err)
	}
}

// What a cut may have taken of the probes of a degraded link says nothing against it, and what
// arrived must be as late as it was to be.
func TestJudgeUnderALaterCut(t *testing.T) {
	p := path("n1", "n2")
	slow := link.Shape{Delay: 20 * millisecond}
	lossy := link.Shape{Delay: 20 * millisecond, Loss: 0.5}
	now := slices.Repeat[[]time.Duration]
	rated := link.Shape{Delay: 20 * millisecond, Rate: 1_000_000}
	bursty := link.Shape{Delay: 20 * millisecond, Burst: link.Burst{P: 0.1, R: 0.5, Bad: 1}}
	for _, c := range []struct {
		unmet      bool // the links changed before the probes had met them
		s          link.Shape
		sent       int
		delays     []time.Duration
		said, want string
	}{
		{false, slow, 20, now([]time.Duration{21 * millisecond}, 12), "probes were sent on n1>n2 while it was 20ms, and 8 of them may have been taken by a later cut", ""},
		{false, slow, 20, nil, "probes were sent on n1>n2 while it was 20ms, and 20 of them may have been taken by a later cut", ""},
		{false, slow, 20, now([]time.Duration{2 * millisecond}, 12), "", errTooSoon.Error()}, // perhaps they met the links late
		{false, lossy, 200, now([]time.Duration{21 * millisecond}, 15), "probes were sent on n1>n2 while it was 20ms, loss 50%, and 185 of them may have been taken by a later cut", ""},
		{false, lossy, 200, now([]time.Duration{21 * millisecond}, 199), "", errTooSoon.Error()},
		{true, rated, 20, nil, "", errTooSoon.Error()}, // a queue may lose any number
		{true, bursty, 200, nil, "", errTooSoon.Error()},
		{true, bursty, 200, now([]time.Duration{21 * millisecond}, 12), "", errTooSoon.Error()},
		{true, rated, 20, now([]time.Duration{21 * millisecond}, 20), "probes on n1>n2 met " + rated.String(), ""},
	} {
		net, err := link.NewNet(t.Context(), still{}, link.Matrix{p: c.s})
		require.NoError(t, err)
		v := NewVerifier(VerifierConfig{Prober: NewProber(stopped{}, nil), Net: net, Slack: slack})
		m := v.snapshot()
		b := newTrain(p, c.sent, c.delays...)
		_, err = net.Degrade(t.Context(), link.Matrix{p: {Cut: true}})
		require.NoError(t, err)
		said, err := v.matchesPlan(m, []*Train{b}, map[*Train]bool{b: !c.unmet})
		got := fmt.Sprint(err)
		assert.Equal(t, c.said, said, "%d of %d came through %s", len(c.delays), c.sent, c.s)
		assert.False(t, c.want == "" && err != nil,
			"%d of %d came through %s: said %q, %v", len(c.delays), c.sent, c.s, said, err)
		assert.False(t, c.want != "" && got != c.want,
			"%d of %d came through %s: said %q, %v", len(c.delays), c.sent, c.s, said, err)
	}
}

// still is a fabric that does nothing.
type still struct{ link.Fabric }

func (still) Apply(context.Context, link.Matrix) error { return nil }

// newTrain returns a train of probes that were all sent at 0, some of which arrived at the given
// instants.
func newTrain(path link.Path, sent int, came ...time.Duration) *Train {
	return &Train{Path: path, sent: make([]time.Duration, sent), arrivalTimes: came, delays: came}
}
