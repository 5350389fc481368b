package driver

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"io"
	"math"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

func frame(body string) string {
	return string(binary.LittleEndian.AppendUint32(nil, uint32(len(body)))) + body
}

func TestFrames(t *testing.T) {
	var b bytes.Buffer
	require.NoError(t, writeFrame(&b, preloadMessage(reckon.Op{Kind: history.Write, Key: "7", Value: "00a", Due: 10 * time.Millisecond}, false)))
	require.NoError(t, writeFrame(&b, preloadMessage(reckon.Op{Kind: history.Read, Key: "7"}, true)))
	require.NoError(t, writeFrame(&b, message{Kind: "finalise"}))
	want := frame(`{"kind":"preload","prereq":false,"operation":{"payload":{"kind":"write","key":"7","value":"00a"},"time":0.01}}`) +
		frame(`{"kind":"preload","prereq":true,"operation":{"payload":{"kind":"read","key":"7"},"time":0}}`) + frame(`{"kind":"finalise"}`)
	if b.String() != want {
		t.Errorf("got  %q\nwant %q", b.String(), want)
	}
}

func TestUnreadableOutput(t *testing.T) {
	for in, want := range map[string]string{
		"":                                     "EOF",
		"ab":                                   "ends within a frame",
		frame(`{"kind":"ready"}`)[:9]:          "ends within a frame",
		"Traceback (most recent":               `is no frame: "Traceback (most recent"`,
		frame(`{kind:1}`):                      "cannot be read",
		frame(`{"kind":"result"}`):             "lacks t_submitted",
		frame(resultFrame("sing", 1, 2, 1)):    `op_kind "sing"`,
		frame(resultFrame("write", 2, 1.5, 1)): "came before it was submitted",
	} {
		_, err := readFrame(strings.NewReader(in))
		assert.ErrorContains(t, err, want, "%q", in)
	}
	m, err := readFrame(io.MultiReader(strings.NewReader(frame(`{"kind":"ready"}`))))
	assert.NoError(t, err)
	assert.Equal(t, "ready", m.Kind)
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func resultFrame(kind string, submitted, returned, expected float64) string {
	return string(must(json.Marshal(map[string]any{
		"kind": "result", "t_submitted": submitted, "t_result": returned, "result": "Success", "op_kind": kind, "clientid": "0",
		"other": map[string]any{"target": "http://10.1.0.2:2379", "expected_start": expected},
	})))
}

// Results that come in any order find their operations; what is ambiguous is refused.
func TestMatch(t *testing.T) {
	schedule := []reckon.Op{{Kind: history.Write, Key: "a", Value: "1", Due: 0}, {Kind: history.Read, Key: "b", Due: 10 * time.Millisecond}, {Kind: history.Write, Key: "c", Value: "2", Due: 20 * time.Millisecond}}
	results := func(lines ...string) (all []result) {
		for _, l := range lines {
			all = append(all, must(readFrame(strings.NewReader(frame(l)))))
		}
		return all
	}
	w := func(expected float64) string { return resultFrame("write", expected, expected+1, expected) }
	r := func(expected float64) string { return resultFrame("read", expected, expected+1, expected) }
	for _, c := range []struct {
		name    string
		results []result
		want    string
	}{
		{"in order", results(w(1000), r(1000.01), w(1000.02)), ""},
		{"as they end", results(w(1000.02), w(1000), r(1000.01)), ""},
		{"counted in milliseconds", results(w(1000.001), r(1000.010), w(1000.020)), ""},
		{"one is missing", results(w(1000), r(1000.01)), "2 results for 3 operations"},
		{"kinds differ", results(w(1000), w(1000.01), r(1000.02)), "number 2 by expected_start is a write"},
		{"two alike", results(w(1000), r(1000), w(1000.02)), "cannot be identified"},
		{"another schedule", results(w(1000), r(1000.5), w(1001)), "does not follow the schedule"},
		{"ahead of its time", results(resultFrame("write", 999, 1001, 1000), r(1000.01), w(1000.02)), "before it was due"},
	} {
		err := match(schedule, c.results)
		if assert.False(t, c.want == "" && err != nil, "%s: %v, want %q", c.name, err, c.want) {
			assert.False(t, c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)),
				"%s: %v, want %q", c.name, err, c.want)
		}
	}
}

// The results of a load that was cut short find their operations, or it is said that they cannot.
func TestIdentify(t *testing.T) {
	for _, c := range []struct {
		name    string
		apart   time.Duration
		grain   float64 // of the program's clock, in seconds
		missing []int
		spoil   func(*result) // the last but one
		found   int
		want    string
	}{
		{"exact", 700 * time.Microsecond, 1e-6, []int{3, 4, 990}, nil, 997, ""},
		{"of milliseconds", 10 * time.Millisecond, 1e-3, []int{3, 4, 990}, nil, 997, ""},
		{"too close for its clock", 700 * time.Microsecond, 1e-3, []int{500}, nil, 0, "cannot be told apart"},
		{"of another kind", time.Millisecond, 1e-6, nil, func(r *result) { r.OpKind = "read" }, 0, "is a read, and the schedule has"},
		{"at another time", 10 * time.Millisecond, 1e-6, nil, func(r *result) { *r.Other.Expected += 0.005 }, 0, "off by 5 ms"},
	} {
		var schedule []reckon.Op
		var results []result
		for i := range 1000 {
			op := reckon.Op{Kind: history.Write, Due: time.Duration(i) * c.apart}
			schedule = append(schedule, op)
			if at := math.Round((1.7e9+op.Due.Seconds())/c.grain) * c.grain; !slices.Contains(c.missing, i) {
				said := strings.NewReader(frame(resultFrame("write", float64(i), 1e4, at)))
				results = append(results, must(readFrame(said)))
			}
		}
		if c.spoil != nil {
			c.spoil(&results[len(results)-2])
		}
		found, err := matchPartial(schedule, results)
		if assert.False(t, c.want == "" && err != nil, "%s: %v, want %q", c.name, err, c.want) {
			assert.False(t, c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)),
				"%s: %v, want %q", c.name, err, c.want)
		}
		n := 0
		for i, r := range found {
			if r.isPresent() {
				n++
				if *r.Submitted != float64(i) {
					t.Errorf("%s: operation %d has the result of %v", c.name, i, *r.Submitted)
				}
			}
		}
		if n != c.found {
			t.Errorf("%s: %d operations have a result, want %d", c.name, n, c.found)
		}
	}
}

func TestExternalOutcomes(t *testing.T) {
	members := []reckon.Member{{Name: "n1", Addr: netip.MustParseAddr("10.1.0.1")}, {Name: "n2", Addr: netip.MustParseAddr("10.1.0.2")}}
	for _, c := range []struct {
		name, result, other string
		op, want            reckon.Op
	}{
		{"a write", "Success", `"target":"10.1.0.2:2379"`, reckon.Op{Kind: history.Write, Value: "v"}, reckon.Op{Kind: history.Write, Value: "v", Outcome: history.OK, Member: "n2", Via: "n2"}},
		{"a write that failed may have taken effect", "timeout", `"target":"n1"`, reckon.Op{Kind: history.Write}, reckon.Op{Kind: history.Write, Error: "timeout", Member: "n1", Via: "n1"}},
		{"a read that failed did nothing", "timeout", `"target":"x"`, reckon.Op{}, reckon.Op{Outcome: history.Failed, Error: "timeout"}},
		{"a read that keeps its answer", "Success", `"target":""`, reckon.Op{}, reckon.Op{Outcome: history.OK, Unobserved: true}},
		{"a read that tells", "Success", `"value":"00a"`, reckon.Op{}, reckon.Op{Outcome: history.OK, Value: "00a"}},
		{"a read of nothing", "Success", `"value":null`, reckon.Op{}, reckon.Op{Outcome: history.OK}},
	} {
		m := must(readFrame(strings.NewReader(frame(`{"kind":"result","t_submitted":1700000000.25,"t_result":1700000000.5,"result":"` + c.result + `","op_kind":"` + c.op.Kind.String() + `","other":{"expected_start":1700000000,` + c.other + `}}`))))
		m.applyTo(&c.op, 1_700_000_000_000_000_000, members)
		c.want.Call = 250*time.Millisecond - floatTimeError
		c.want.Return = 500*time.Millisecond + floatTimeError
		if c.op != c.want {
			t.Errorf("%s: got %+v\nwant %+v", c.name, c.op, c.want)
		}
	}
}

// Operations that are due together are offered a microsecond apart, so that their results can be
// told apart.
func TestExternalSchedule(t *testing.T) {
	in := []reckon.Op{{Due: 0}, {Due: 0}, {Due: 1500}, {Due: time.Second}, {Due: 2 * time.Second}}
	var got []time.Duration
	for _, op := range schedule(slices.Values(in), 2*time.Second) {
		got = append(got, op.Due)
	}
	if want := []time.Duration{0, time.Microsecond, 2 * time.Microsecond, time.Second}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
