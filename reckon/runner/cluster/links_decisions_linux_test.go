package cluster

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
	"unsafe"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/machine/host"
)

var n1n2 = path("n1", "n2")

// hostlessVerifier returns a verifier that cannot send probes, on links of which n1>n2 has the shape.
func hostlessVerifier(t *testing.T, s link.Shape) *Verifier {
	t.Helper()
	net, err := link.NewNet(t.Context(), still{}, link.Matrix{n1n2: s})
	require.NoError(t, err)
	hosts := map[string]*host.Host{"n1": nil, "n2": nil}
	return NewVerifier(VerifierConfig{
		Prober: NewProber(clockSince{time.Now()}, hosts), Net: net, Slack: slack, RunCtx: t.Context(),
	})
}

func repeated(d time.Duration, n int) []time.Duration { return slices.Repeat([]time.Duration{d}, n) }

// outcome returns the error's text, or else what was seen.
func outcome(seen string, err error) string {
	if err != nil {
		return "error: " + err.Error()
	}
	return seen
}

func TestShapeMismatch(t *testing.T) {
	slow := link.Shape{Delay: 20 * millisecond}
	rated := link.Shape{Delay: 20 * millisecond, Rate: 1e9}
	const floor = 19800 * time.Microsecond
	for _, tc := range []struct {
		shape  link.Shape
		sent   int
		delays []time.Duration
		want   string
	}{
		{slow, 10, repeated(floor, 10), ""},
		{slow, 10, repeated(floor-time.Microsecond, 10), "delayed probes by 19.799ms"},
		{slow, 10, repeated(20*millisecond+slack, 10), ""},
		{slow, 10, repeated(21*millisecond+slack, 10), "delayed probes by 521ms"},
		{slow, 10, repeated(20*millisecond, 9), "lost 1 of 10 probes"},
		{slow, 9, repeated(millisecond, 9), ""}, // too few for a median
		{rated, 20, repeated(time.Minute, 10), ""},
		{rated, 10, repeated(millisecond, 10), "delayed probes by 1ms"},
		{link.Shape{Cut: true}, 5, nil, ""},
		{link.Shape{Cut: true}, 5, repeated(millisecond, 1), "lost 4 of 5 probes"},
	} {
		if got := shapeMismatch(tc.shape, tc.sent, tc.delays, slack); got != tc.want {
			t.Errorf("%v, %v of %d: got %q, want %q", tc.shape, tc.delays, tc.sent, got, tc.want)
		}
	}
}

// A missing probe counts against a path only if the path has not changed since it was sent.
func TestJudgementsDependOnLaterChanges(t *testing.T) {
	type judgement func(*Verifier, linkSnapshot, *Train) (string, error)
	var (
		control judgement = func(v *Verifier, m linkSnapshot, t *Train) (string, error) {
			return v.checkControlsPass(m, []*Train{t}, map[*Train]bool{t: true})
		}
		large judgement = func(v *Verifier, m linkSnapshot, t *Train) (string, error) {
			return v.checkLargePass(m, []*Train{t}, map[*Train]bool{t: true})
		}
		oversize judgement = func(v *Verifier, m linkSnapshot, t *Train) (string, error) {
			return v.checkOversizeDropped(m, []*Train{t}, v.unchangedFor(m, []*Train{t}))
		}
		shape judgement = func(v *Verifier, m linkSnapshot, t *Train) (string, error) {
			return v.matchesPlan(m, []*Train{t}, map[*Train]bool{t: true})
		}
	)
	healed := func(wasCut, entered bool) judgement {
		return func(v *Verifier, m linkSnapshot, t *Train) (string, error) {
			ok, err := v.isHealed(m, t, wasCut, entered, v.unchangedFor(m, []*Train{t}))
			return fmt.Sprint(ok), err
		}
	}
	for i, tc := range []struct {
		judge   judgement
		arrived int // of 10
		changed bool
		want    string
	}{
		{control, 1, false, "probes still pass n1>n2"},
		{control, 0, false, "error: none of 10 probes came through n1>n2, which is not cut"},
		{control, 0, true, ""},
		{large, 1, false, "packets of 501 bytes pass n1>n2"},
		{large, 0, false, "error: none of 10 packets of 501 bytes came through n1>n2, which lets them pass again"},
		{large, 0, true, ""},
		{oversize, 0, false, "packets of 501 bytes vanished on n1>n2"},
		{oversize, 1, false, "error: 1 of 10 packets of 501 bytes came through n1>n2, whose MTU is 500"},
		{oversize, 1, true, ""},
		{shape, 10, false, "probes on n1>n2 met mtu 500"},
		{shape, 9, false, "error: n1>n2, which is to be mtu 500, lost 1 of 10 probes"},
		{
			shape, 9, true,
			"probes were sent on n1>n2 while it was mtu 500, and 1 of them may have been taken by a later cut",
		},
		{healed(true, true), 1, false, "true"},
		{healed(true, true), 0, false, "error: none of 10 probes came through n1>n2, which is no longer cut"},
		{healed(true, true), 0, true, "true"},
		{healed(true, false), 0, true, "false"},
		{healed(false, true), 10, false, "true"},
		{healed(false, true), 9, false, "error: n1>n2, which is to be mtu 500, lost 1 of 10 probes"},
		{healed(false, true), 9, true, "false"},
	} {
		v := hostlessVerifier(t, link.Shape{MTU: 500})
		m := v.snapshot()
		train := newTrain(n1n2, 10, repeated(millisecond, tc.arrived)...)
		train.Size = 501
		if tc.changed {
			v.countChange(link.CutPaths(n1n2))
		}
		if got := outcome(tc.judge(v, m, train)); got != tc.want {
			t.Errorf("row %d: got %q, want %q", i, got, tc.want)
		}
	}
}

// Packets under way outlast every change but a cut, even the heal of their own fault.
func TestOnlyACutExcusesLostProbes(t *testing.T) {
	for _, later := range []link.Shape{{Delay: millisecond}, {Loss: 0.5}, {Rate: 1e6}, {Duplicate: 0.5}, {Cut: true}} {
		for _, wasAccepted := range []bool{true, false} {
			v := hostlessVerifier(t, link.Shape{Delay: 20 * millisecond})
			m := v.snapshot()
			trains := []*Train{newTrain(n1n2, 10)}
			v.countChange(link.Matrix{n1n2: later})
			unchanged := map[*Train]bool{trains[0]: wasAccepted}
			errs := map[string]error{}
			_, errs["shape"] = v.matchesPlan(m, trains, unchanged)
			_, errs["control"] = v.checkControlsPass(m, trains, unchanged)
			_, errs["large packets"] = v.checkLargePass(m, trains, unchanged)
			_, errs["heal of a cut"] = v.isHealed(m, trains[0], true, wasAccepted, unchanged)
			_, errs["heal of a shape"] = v.isHealed(m, trains[0], false, wasAccepted, unchanged)
			for name, err := range errs {
				got := err != nil && !errors.Is(err, errTooSoon)
				if want := wasAccepted && !later.Cut; got != want {
					t.Errorf("%s, then %v, accepted %v: got %v, want a mismatch: %v", name, later, wasAccepted, err, want)
				}
			}
			if got := v.lostAllToCuts(m, trains); got != later.Cut {
				t.Errorf("then %v: got too short %v, want %v", later, got, later.Cut)
			}
			if v.lostAllToCuts(m, append(trains, newTrain(n1n2, 10, 20*millisecond))) {
				t.Errorf("then %v: got too short, although a probe arrived", later)
			}
		}
	}
}

func TestTooLongADelayIsNotExcusedByALaterChange(t *testing.T) {
	v := hostlessVerifier(t, link.Shape{})
	m := v.snapshot()
	train := newTrain(n1n2, 10, repeated(time.Second, 10)...)
	v.countChange(link.CutPaths(n1n2))
	got := outcome(v.matchesPlan(m, []*Train{train}, map[*Train]bool{train: true}))
	if want := "error: n1>n2, which is to be wire, delayed probes by 1s"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestRefusedProbes(t *testing.T) {
	for _, tc := range []struct {
		sent, refused int
		down          bool
		want          string
	}{
		{5, 5, true, "no probe could even be sent on n1>n2"},
		{5, 2, true, "3 probes on n1>n2 were cut and none arrived"},
		{5, 1, false, "error: n1 would not send to n2, though its interface is up"},
		{0, 0, false, ""},
	} {
		train := newTrain(n1n2, tc.sent)
		train.refused = tc.refused
		v := hostlessVerifier(t, link.Shape{Cut: true})
		if got := outcome(v.checkNoneArrived([]*Train{train}, map[string]bool{"n1": tc.down}, 0)); got != tc.want {
			t.Errorf("%+v: got %q", tc, got)
		}
	}
}

func TestFindingsListOnlyWhatWasSeen(t *testing.T) {
	trains := func(n int) []*Train { return slices.Repeat([]*Train{{Path: n1n2}}, n) }
	for want, got := range map[string]string{
		"":                                   healedText(nil, nil, 0, ""),
		"n1>n2 n1>n2 n1>n2 n1>n2":            pathList(trains(4)),
		"n1>n2 n1>n2 n1>n2 n1>n2 and 1 more": pathList(trains(5)),
		"large; probes pass n1>n2; probes were sent on n1>n2, and may have been taken by a later cut; " +
			"2 paths are still cut by another fault": healedText(trains(1), trains(1), 2, "large"),
	} {
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestOrders(t *testing.T) {
	paths := []link.Path{n1n2}
	for _, tc := range []struct {
		now              link.Shape
		measure, pass    int
		oversize, healed []Order // the latter after an MTU of 500 was removed
	}{
		{link.Shape{}, 10, 3, nil, []Order{{n1n2, 3, 501}}},
		{link.Shape{MTU: 501}, 10, 3, []Order{{n1n2, 5, 502}}, []Order{{n1n2, 3, 501}}},
		{link.Shape{MTU: 500}, 10, 3, []Order{{n1n2, 5, 501}}, nil},
		{link.Shape{MTU: 900, Cut: true}, 10, 3, nil, nil},
		{link.Shape{Loss: 0.25}, 73, 15, nil, []Order{{n1n2, 15, 501}}}, // 0.75^73 and 0.25^15 are below 1e-9
	} {
		m := linkSnapshot{links: link.Matrix{n1n2: tc.now}}
		measure, pass := probesToMeasure(tc.now), probesToPass(tc.now)
		assert.Equal(t, tc.measure, measure, "%v: got %d probes to measure and %d to pass", tc.now, measure, pass)
		assert.Equal(t, tc.pass, pass, "%v: got %d probes to measure and %d to pass", tc.now, measure, pass)
		if got := oversizeOrders(m, paths); !slices.Equal(got, tc.oversize) {
			t.Errorf("%v: got the oversize orders %v, want %v", tc.now, got, tc.oversize)
		}
		if got := healedMTUOrders(m, link.Matrix{n1n2: {MTU: 500}}, paths); !slices.Equal(got, tc.healed) {
			t.Errorf("%v: got the orders %v after the heal, want %v", tc.now, got, tc.healed)
		}
		if got := healedMTUOrders(m, link.Matrix{n1n2: {Delay: millisecond}}, paths); got != nil {
			t.Errorf("%v: got the orders %v after the heal of a delay", tc.now, got)
		}
	}
}

func TestTrainTimeout(t *testing.T) {
	for shape, want := range map[link.Shape]time.Duration{
		{Delay: 20 * millisecond}:               20*millisecond + slack + 3*time.Second,
		{Delay: 20 * millisecond, Loss: 0.1}:    20*millisecond + slack + 250*millisecond,
		{Delay: 20 * millisecond, Cut: true}:    20*millisecond + slack + 250*millisecond,
		{Delay: 20 * millisecond, Rate: 32_000}: 20*millisecond + 4*10*millisecond + slack + 3*time.Second, // a probe has 320 bits
	} {
		v := hostlessVerifier(t, shape)
		if got := v.trainTimeout(v.snapshot(), newTrain(n1n2, 4)); got != want {
			t.Errorf("%v: got %v, want %v", shape, got, want)
		}
	}
}

func TestProbeEvent(t *testing.T) {
	none := 0
	all := 3
	for _, tc := range []struct {
		shape  link.Shape
		delays []time.Duration
		want   history.Measurement
	}{
		{link.Shape{Delay: 20 * millisecond}, repeated(20500*time.Microsecond, 2), history.Measurement{
			Path: "n1>n2", Shape: "20ms", Sent: 3, Lost: 1, Fewest: &none, Most: &none,
			Delay: &history.Delay{P50: 20.5, P99: 20.5}, Bounds: &history.Range{From: 19.8, To: 520},
		}},
		{
			link.Shape{Cut: true},
			nil, history.Measurement{Path: "n1>n2", Shape: "cut", Sent: 3, Lost: 3, Fewest: &all, Most: &all},
		},
	} {
		got := probeEvent(n1n2, tc.shape, 3, tc.delays, slack)
		want := history.NewProbe(tc.want)
		if fmt.Sprint(got.Data) != fmt.Sprint(want.Data) {
			t.Errorf("%v: got %v, want %v", tc.shape, got.Data, want.Data)
		}
	}
}

func TestPacketAge(t *testing.T) {
	stamp := time.Unix(1000, 5)
	oob := make([]byte, unix.CmsgSpace(16))
	header := (*unix.Cmsghdr)(unsafe.Pointer(&oob[0]))
	header.Level = unix.SOL_SOCKET
	header.Type = unix.SCM_TIMESTAMPNS
	header.SetLen(unix.CmsgLen(16))
	binary.NativeEndian.PutUint64(oob[unix.CmsgLen(0):], 1000)
	binary.NativeEndian.PutUint64(oob[unix.CmsgLen(8):], 5)
	for age, want := range map[time.Duration]time.Duration{
		-1: 0, 1: 1, 10*time.Second - 1: 10*time.Second - 1, 10 * time.Second: 0,
	} {
		if got := packetAge(oob, stamp.Add(age)); got != want {
			t.Errorf("after %v: got %v, want %v", age, got, want)
		}
	}
	if got := packetAge(nil, stamp); got != 0 {
		t.Errorf("without a timestamp: got %v", got)
	}
}

func TestOnlyIntactProbesCountAndOnlyOnce(t *testing.T) {
	probe := func(train, number uint32) []byte {
		b := binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(nil, train), number)
		return binary.BigEndian.AppendUint32(b, crc32.ChecksumIEEE(b))
	}
	p := NewProber(stopped{}, nil)
	train := &Train{Path: n1n2, sent: []time.Duration{10, 20}, arrived: make([]bool, 2)}
	p.trains[7] = train
	corrupt := probe(7, 0)
	corrupt[7] ^= 1
	for _, packet := range [][]byte{corrupt, probe(7, 0)[:11], probe(8, 0), probe(7, 2)} {
		p.recordArrival("n2", packet, 30)
	}
	p.recordArrival("n3", probe(7, 0), 30)
	if train.Reached() {
		t.Errorf("got the delays %v from invalid probes", train.delays)
	}
	p.recordArrival("n2", probe(7, 1), 50)
	p.recordArrival("n2", probe(7, 1), 60)
	assert.Equal(t, []time.Duration{30}, train.delays, "want one of 30ns")
	assert.True(t, train.Reached(), "got the delays %v, want one of 30ns", train.delays)
	assert.False(t, train.Whole(), "got the delays %v, want one of 30ns", train.delays)
}

// timed returns how long do takes on the virtual clock.
func timed(do func()) time.Duration {
	start := time.Now()
	do()
	return time.Since(start)
}

func TestAwaitCountsFromTheLastProbe(t *testing.T) {
	for _, tc := range []struct {
		train *Train
		want  time.Duration
	}{
		{&Train{sent: []time.Duration{0, 10 * millisecond}}, 110 * millisecond},
		{&Train{sent: []time.Duration{0, 11 * millisecond}}, 112 * millisecond}, // it looks every 2 ms
		{newTrain(n1n2, 2, millisecond), 0},
		{&Train{}, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := NewProber(clockSince{time.Now()}, nil)
			timeout := func(*Train) time.Duration { return 100 * millisecond }
			var err error
			got := timed(func() { err = p.Await(t.Context(), []*Train{tc.train}, timeout, (*Train).Reached) })
			if got != tc.want || err != nil {
				t.Errorf("sent at %v: got %v, %v, want %v", tc.train.sent, got, err, tc.want)
			}
		})
	}
}

// countingFabric has counted that many packets on n1>n2, all of them as cut.
type countingFabric struct {
	link.Fabric
	packets uint64
}

func (f countingFabric) Counters(context.Context) (map[link.Path]link.Counters, error) {
	return map[link.Path]link.Counters{n1n2: {Packets: f.packets, Cut: f.packets}}, nil
}

func TestWaitingForTheCounters(t *testing.T) {
	const limit = slack + time.Second + counterInterval
	before := map[link.Path]link.Counters{n1n2: {Packets: 100, Cut: 100}}
	trains := []*Train{newTrain(n1n2, 5)}
	for packets, want := range map[uint64]string{
		105: "0s <nil>, 0s <nil>",
		104: fmt.Sprintf("%v <nil>, %[1]v the links counted 4 packets as cut on n1>n2, where 5 probes were sent",
			limit),
	} {
		synctest.Test(t, func(t *testing.T) {
			v := hostlessVerifier(t, link.Shape{})
			v.Fabric = countingFabric{packets: packets}
			var got []string
			for _, await := range []func(map[link.Path]link.Counters, []*Train) error{
				v.awaitAccepted, v.awaitCutCounted,
			} {
				var err error
				took := timed(func() { err = await(before, trains) })
				got = append(got, fmt.Sprint(took, err))
			}
			if got := strings.Join(got, ", "); got != want {
				t.Errorf("%d packets: got %s, want %s", packets, got, want)
			}
		})
	}
}

func TestAChangeWaitsForTheHealOfItsPaths(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := hostlessVerifier(t, link.Shape{})
		heal := newObservation(link.CutPaths(n1n2))
		v.heals = []*Observation{heal}
		took := timed(func() { v.AwaitHeals(t.Context(), link.CutPaths(n1n2.Back())) })
		if took != 0 || heal.validUntil() < time.Hour {
			t.Errorf("another path waited for %v, and the heal is valid until %v", took, heal.validUntil())
		}
		took = timed(func() { v.AwaitHeals(t.Context(), link.CutPaths(n1n2)) })
		assert.Equal(t, 2*time.Second, took)
		assert.Equal(t, took, heal.validUntil())
	})
}
