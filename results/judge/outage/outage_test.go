package outage

import (
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
)

// plain is an instant at which an operation became due (+1) or was acknowledged (-2).
type plain struct {
	at    time.Duration
	count int
}

func inOrder(ops []history.Op, end time.Duration) (all []plain) {
	for _, o := range ops {
		if o.Due < end {
			all = append(all, plain{o.Due, 1})
		}
		if o.Outcome == history.OK && o.Return <= end {
			all = append(all, plain{o.Return, -2})
		}
	}
	slices.SortStableFunc(all, func(a, b plain) int {
		if a.at != b.at {
			return int(a.at - b.at)
		}
		return a.count - b.count
	})
	return all
}

// byTheWords finds stretches as the definition has them: for every instant it counts again from the
// stretch's beginning.
func byTheWords(all []plain, end time.Duration) (found []Stretch) {
	count := func(from, to int) (n int) {
		for _, p := range all[from : to+1] {
			n += p.count
		}
		return n
	}
	newest := func(from, to int) (at int) { // last new height
		height := 0
		for i := from; i <= to; i++ {
			if n := count(from, i); n > height {
				at = i
				height = n
			}
		}
		return at
	}
	for from := 0; from < len(all); from++ {
		if all[from].count < 0 {
			continue
		}
		over := from
		for over+1 < len(all) {
			over++
			top := newest(from, over)
			if top < over && (count(from, over) <= 0 || all[over].at-all[top+1].at >= 500*time.Millisecond) {
				break
			}
		}
		top := newest(from, over)
		s := Stretch{From: all[from].at, To: end, Open: true}
		for _, p := range all[from : top+1] {
			if p.count > 0 {
				s.Due++
			} else {
				s.Acked++
			}
		}
		if top+1 < len(all) {
			s.To = all[top+1].at
			s.Open = false
		}
		found = append(found, s)
		from = top + 1
	}
	return found
}

// randomLoad has operations at a random rate, of which a random share fails for a while, twice, and
// others are answered late. Many instants are equal.
func randomLoad(rng *rand.Rand) (ops []history.Op, end time.Duration) {
	grain := time.Duration(1+rng.IntN(40)) * time.Millisecond
	every := time.Duration(1+rng.IntN(8)) * grain
	for n := range 20 + rng.IntN(60) {
		o := history.Op{Client: "c1", Due: time.Duration(n) * every, Outcome: history.OK, Kind: history.Kind(rng.IntN(2))}
		o.Return = o.Due + time.Duration(rng.IntN(5))*grain
		if n/10%2 == 1 && rng.IntN(10) < 8 {
			o.Return = o.Due + time.Duration(rng.IntN(int(20*every/grain)))*grain
			o.Outcome = history.Outcome(rng.IntN(3))
		}
		ops = append(ops, o)
	}
	return ops, time.Duration(20+rng.IntN(60)) * every
}

func TestStretchesAreThoseOfTheWords(t *testing.T) {
	long := 0
	for seed := range uint64(5000) {
		ops, end := randomLoad(rand.New(rand.NewPCG(seed, 36)))
		want := byTheWords(inOrder(ops, end), end)
		var all opTimes
		for _, i := range rand.New(rand.NewPCG(seed, 1)).Perm(len(ops)) {
			all.add(requestOf(&ops[i]), false)
		}
		got := slices.Collect(all.sorted().marks().before(dueMark(end)).stretches(end))
		if !reflect.DeepEqual(got, want) {
			t.Fatalf("seed %d:\n got %v\nwant %v", seed, got, want)
		}
		for _, s := range got {
			if s.Length() > minOutage {
				long++
			}
		}
	}
	if long < 1000 {
		t.Errorf("only %d stretches were longer than %v", long, minOutage)
	}
}

// TestRecordedRuns holds the outages of recorded runs against those that another program found in them,
// written in another language from the definition.
func TestRecordedRuns(t *testing.T) {
	text, err := os.ReadFile("testdata/recorded.txt")
	require.NoError(t, err)
	var parts map[string]Service
	lines := 0
	for line := range strings.Lines(string(text)) {
		if !strings.HasPrefix(line, " ") {
			f := strings.Fields(line)
			duration, err := time.ParseDuration(f[1])
			require.NoError(t, err)
			parts = recorded(t, f[0], duration)
			continue
		}
		lines++
		name := strings.TrimSpace(line[:15])
		want := strings.TrimSpace(line[15:])
		s, ok := parts[name]
		assert.True(t, ok, name)
		assert.Equal(t, want, shown(s), name)
	}
	if lines < 30 {
		t.Errorf("only %d parts were compared", lines)
	}
}

func recorded(t *testing.T, run string, duration time.Duration) map[string]Service {
	open := func(name string) *os.File {
		f, err := os.Open(filepath.Join("../testdata", run, name))
		require.NoError(t, err)
		t.Cleanup(func() { f.Close() })
		return f
	}
	load := NewLoad(Config{})
	_, err := history.EachOp(open("ops.jsonl"), func(o *history.Op) error { load.Add(o); return nil })
	require.NoError(t, err)
	w := Window{Fault: Never}
	down := map[string]time.Duration{}
	_, err = history.EachLine(open("events.jsonl"), func(e *history.Event) error {
		switch {
		case e.Begins("load"):
			w.Begin = e.At
			w.End = e.At + duration
		case e.Kind == history.Held || e.Kind == history.Injected:
			w.Fault = min(w.Fault, e.At)
		case e.Kind == history.Down:
			down[e.Subject] = e.At
		case e.Kind == history.Up && down[e.Subject] > 0:
			load.Down(e.Subject, down[e.Subject], e.At)
		}
		return nil
	})
	require.NoError(t, err)
	begin = w.Begin
	p := load.Parts(w)
	all := map[string]Service{"all": p.All.Service, "reads": p.All.Reads, "writes": p.All.Writes}
	for _, c := range p.Clients {
		all[c.Name] = c.Service
		all[c.Name+" writes"] = c.Writes
	}
	for _, m := range p.Members {
		all["through "+m.Name] = m.Service
	}
	return all
}

var begin time.Duration // of the load that is shown

func shown(s Service) string {
	if len(s.Outages) == 0 {
		return fmt.Sprintf("none above %.2g s", s.Floor.Seconds())
	}
	longest := slices.Clone(s.Outages)
	slices.SortFunc(longest, func(a, b Stretch) int { return int(b.Length() - a.Length()) })
	var say []string
	for _, o := range longest[:min(4, len(longest))] {
		say = append(say, fmt.Sprintf("%.2f s (%.2f to %.2f)", o.Length().Seconds(), (o.From-begin).Seconds(), (o.To-begin).Seconds()))
	}
	return strings.Join(say, ", ")
}

// TestService: what a person would say who felt it. Operations are due every 10 ms from 0 to 30 s and take
// 5 ms; the first fault acts at 10 s.
func TestService(t *testing.T) {
	type during func(n int, o *history.Op)
	unanswered := func(from, to time.Duration) during {
		return func(_ int, o *history.Op) {
			if o.Due >= from && o.Due < to {
				o.Outcome = history.Unknown
			}
		}
	}
	late := func(from, to time.Duration) during {
		return func(_ int, o *history.Op) {
			if o.Due >= from && o.Due < to {
				o.Return = to
			}
		}
	}
	for _, c := range []struct {
		what string
		do   []during
		want []float64 // lengths in seconds
	}{
		{"answered as usual", nil, nil},
		{"silent for 5 s", []during{unanswered(10*time.Second, 15*time.Second)}, []float64{5}},
		{"the same, answered late", []during{late(10*time.Second, 15*time.Second)}, []float64{5}},
		{"one answer in the middle does not end it", []during{unanswered(10*time.Second, 15*time.Second), func(n int, o *history.Op) {
			if n == 1250 {
				o.Outcome = history.OK
			}
		}}, []float64{5}},
		{"two of 4 s with 3 s of service", []during{unanswered(10*time.Second, 14*time.Second), unanswered(17*time.Second, 21*time.Second)}, []float64{4, 4}},
		{"two of 2 s, between which everything is answered in 50 ms", []during{late(10*time.Second, 12*time.Second), late(12050*time.Millisecond, 14050*time.Millisecond)}, []float64{2, 2}},
		{"two of 2 s, 50 ms of service apart", []during{unanswered(10*time.Second, 12*time.Second), unanswered(12050*time.Millisecond, 14050*time.Millisecond)}, []float64{4.05}},
		{"a third is served", []during{func(n int, o *history.Op) {
			if n >= 1000 && n < 2000 && n%3 != 0 {
				o.Outcome = history.Failed
			}
		}}, []float64{10}},
		{"every answer takes 300 ms more than before, and some 2 s: slow, and not down", []during{func(n int, o *history.Op) {
			if n >= 1000 && n < 2000 {
				o.Return += time.Duration(300+1700*(n%10)/9) * time.Millisecond
			}
		}}, nil},
		{"every answer takes 4 s", []during{func(n int, o *history.Op) {
			if n >= 1000 {
				o.Return += 4 * time.Second
			}
		}}, []float64{4}},
		{"a hand-over of 60 ms is no outage", []during{late(10*time.Second, 10060*time.Millisecond)}, nil},
	} {
		load := NewLoad(Config{Regions: map[string]string{"c1": "london"}})
		for n := range 3000 {
			o := history.Op{Client: "c1", Via: "n1", Kind: history.Kind(n % 2), Outcome: history.OK, Due: time.Duration(n) * 10 * time.Millisecond}
			o.Return = o.Due + 5*time.Millisecond
			for _, do := range c.do {
				do(n, &o)
			}
			load.Add(&o)
			// No evidence: read from a member's own state, and not of the load.
			load.Add(&history.Op{Client: "c1", Serializable: true, Due: o.Due, Return: o.Due, Outcome: history.OK})
			load.Add(&history.Op{Client: "c1", Stage: history.Probing, Due: o.Due, Return: o.Due, Outcome: history.OK})
		}
		p := load.Parts(Window{Fault: 10 * time.Second, End: 30 * time.Second})
		for _, s := range []Service{p.All.Service, p.All.Reads, p.All.Writes, p.Clients[0].Service, p.Regions[0].Writes} {
			var got []float64
			for _, o := range s.Outages {
				got = append(got, o.Length().Seconds())
			}
			if !slices.EqualFunc(got, c.want, func(a, b float64) bool { return math.Abs(a-b) < 0.06 }) {
				t.Errorf("%s: outages of %v s, want %v (floor %v)", c.what, got, c.want, s.Floor)
			}
		}
		got := p.All.Longest.Length()
		assert.False(t, len(c.want) > 0 && got.Seconds() < slices.Max(c.want)-0.03, "%s: longest %v", c.what, got)
		assert.GreaterOrEqual(t, got, 5*time.Millisecond, c.what)
	}
	p := NewLoad(Config{}).Parts(Window{End: time.Second})
	assert.Zero(t, p.All.Asked, "nothing was asked")
	assert.Zero(t, p.All.Longest.Length(), "nothing was asked")
}

// TestMember: clients ask n1 every 10 ms until it stops answering at 10 s, and leave it at 10.1 s. It is down from its
// last answer to its next, whoever asks it meanwhile.
func TestMember(t *testing.T) {
	at := func(s float64) time.Duration { return time.Duration(s * 1e9) }
	for _, c := range []struct {
		what   string
		asked  [][2]float64 // afterwards, every half second from and to
		stage  history.Stage
		answer float64 // from when on it answers again
		want   []float64
	}{
		{"nobody asks it again", nil, history.Load, 40, []float64{10, 30}},
		{"it still does not when they come back", [][2]float64{{20, 30}}, history.Load, 25, []float64{10, 25}},
		{"a prober asks it", [][2]float64{{11.1, 30}}, history.Probing, 14.1, []float64{10, 14.1}},
		{"a prober asks it in vain", [][2]float64{{11.1, 30}}, history.Probing, 40, []float64{10, 30}},
		{"a prober asks it after the load", [][2]float64{{30, 35}}, history.Probing, 40, []float64{10, 30}},
	} {
		load := NewLoad(Config{})
		ask := func(stage history.Stage, due time.Duration) {
			o := history.Op{Client: "c1", Via: "n1", Stage: stage, Due: due, Return: due + 5*time.Millisecond, Outcome: history.OK}
			if due >= at(10) && due < at(c.answer) {
				o.Outcome = history.Failed
			}
			load.Add(&o)
		}
		for n := range 1010 {
			ask(history.Load, at(float64(n)/100))
		}
		for _, a := range c.asked {
			for s := a[0]; s < a[1]; s += 0.5 {
				ask(c.stage, at(s))
			}
		}
		p := load.Parts(Window{Fault: at(10), End: at(30)})
		got := p.Members[0].Longest
		assert.InDelta(t, c.want[0], got.From.Seconds(), 0.02, c.what)
		assert.InDelta(t, c.want[1], got.To.Seconds(), 0.02, c.what)
		assert.Equal(t, c.want[1] == 30, got.Open, c.what)
	}
}

// Callers that wait for answers offer next to nothing while the store is away, and the outage is found all the
// same: whether their operations time out meanwhile, fail at once or are answered in the end.
func TestCallersThatWait(t *testing.T) {
	const from, to, end = 10 * time.Second, 15 * time.Second, 30 * time.Second
	type how struct {
		callers int
		name    string
	}
	for h, timeout := range map[how]time.Duration{
		{64, "time out"}: 2 * time.Second, {64, "fail at once"}: time.Microsecond, {64, "are answered late"}: time.Minute,
		{1, "time out"}: 2 * time.Second, {1, "are answered late"}: time.Minute,
	} {
		callers := h.callers
		name := h.name
		load := NewLoad(Config{Closed: true})
		for caller := range callers {
			for due := time.Duration(0); due < end; {
				o := history.Op{Client: "c1", Kind: history.Write, Outcome: history.OK, Due: due, Return: due + time.Duration(4000+caller)*time.Microsecond}
				switch {
				case o.Return < from || due >= to:
				case due+timeout < to:
					o.Outcome = history.Unknown
					o.Return = max(from, due) + timeout
				default:
					o.Return = to + time.Duration(caller)*time.Microsecond
				}
				load.Add(&o)
				if due = o.Return; o.Outcome != history.OK {
					due += 100 * time.Millisecond
				}
			}
		}
		all := load.Parts(Window{Fault: from, End: end}).All
		if assert.Len(t, all.Outages, 1, "%d callers whose operations %s: want one from %v to %v", callers, name, from, to) {
			assert.GreaterOrEqual(t, all.Outages[0].From, from-10*time.Millisecond,
				"%d callers whose operations %s: want one from %v to %v", callers, name, from, to)
			assert.LessOrEqual(t, all.Outages[0].From, from,
				"%d callers whose operations %s: want one from %v to %v", callers, name, from, to)
			assert.GreaterOrEqual(t, all.Outages[0].To, to,
				"%d callers whose operations %s: want one from %v to %v", callers, name, from, to)
			assert.LessOrEqual(t, all.Outages[0].To, to+110*time.Millisecond,
				"%d callers whose operations %s: want one from %v to %v", callers, name, from, to)
		}
	}
}

func TestExample(t *testing.T) {
	at := func(s float64) time.Duration { return time.Duration(s * 1e9) }
	load := NewLoad(Config{})
	for n := range 3000 {
		o := history.Op{Client: "c1", Outcome: history.OK, Due: time.Duration(n) * 10 * time.Millisecond}
		switch o.Return = o.Due + 5*time.Millisecond; {
		case n == 1000:
			o.Return = at(10.70)
		case n > 1000 && n < 1140:
			o.Return = at(11.40)
		}
		load.Add(&o)
	}
	p := load.Parts(Window{Fault: at(10), End: at(30)})
	if want := []Stretch{{From: at(10), To: at(11.40), Due: 140, Acked: 1, Outage: true}}; !reflect.DeepEqual(p.All.Outages, want) {
		t.Errorf("%+v, want %+v", p.All.Outages, want)
	}
}

// TestFewOperations: one is due every interval until 10 s, and then so many while the store is down until 13 s.
func TestFewOperations(t *testing.T) {
	for _, c := range []struct {
		waiting           int
		answered          bool // one of them, in between
		outages, possible int
	}{{1, false, 0, 0}, {2, false, 0, 0}, {3, false, 0, 1}, {9, false, 0, 1}, {9, true, 0, 0}, {10, false, 1, 0}} {
		load := NewLoad(Config{})
		add := func(due, took time.Duration) {
			load.Add(&history.Op{Client: "c1", Outcome: history.OK, Due: due, Return: due + took})
		}
		for n := range 100 {
			add(time.Duration(n)*100*time.Millisecond, 5*time.Millisecond)
			add(13*time.Second+time.Duration(n)*100*time.Millisecond, 5*time.Millisecond)
		}
		for n := range c.waiting {
			due := 10*time.Second + time.Duration(n)*100*time.Millisecond
			if c.answered && n == c.waiting-1 {
				add(due, 100*time.Millisecond)
				continue
			}
			add(due, 13*time.Second-due)
		}
		all := load.Parts(Window{Fault: 10 * time.Second, End: 20 * time.Second}).All
		assert.Len(t, all.Outages, c.outages, "%d operations wait (one is answered: %v)", c.waiting, c.answered)
		assert.Len(t, all.Possible, c.possible, "%d operations wait (one is answered: %v)", c.waiting, c.answered)
	}
}

// TestOutageBeforeTheFault: the store is down from 0.2 s on, and its leader is killed at 4.6 s.
func TestOutageBeforeTheFault(t *testing.T) {
	load := NewLoad(Config{})
	for n := range 3000 {
		o := history.Op{Client: "c1", Outcome: history.OK, Due: time.Duration(n) * 10 * time.Millisecond}
		if o.Return = o.Due + 5*time.Millisecond; n >= 20 && n < 600 {
			o.Return = 6 * time.Second
		}
		load.Add(&o)
	}
	all := load.Parts(Window{Fault: 4600 * time.Millisecond, End: 30 * time.Second}).All
	require.Len(t, all.Outages, 1)
	require.Equal(t, 200*time.Millisecond, all.Outages[0].From)
	require.Equal(t, 6*time.Second, all.Outages[0].To)
	require.Equal(t, 2*time.Second, all.Floor)
	if c := CauseOf(all.Outages[0].From, []Fault{{Acted: 4600 * time.Millisecond, Healed: Never, Leader: true}}, all.Floor); c.Fault != -1 {
		t.Errorf("it began before the fault, and belongs to %+v", c)
	}
}

func TestCauseOf(t *testing.T) {
	s := time.Second
	for _, c := range []struct {
		what   string
		faults []Fault
		want   Cause // of an outage that begins at 10 s; the floor is 0.5 s
	}{
		{"nothing was injected", nil, Cause{-1, false, 10 * s}},
		{"the last before it", []Fault{{Acted: 9800 * time.Millisecond, Healed: Never}, {Acted: 9900 * time.Millisecond, Healed: Never}}, Cause{1, false, 9900 * time.Millisecond}},
		{"the first after it", []Fault{{Acted: 10100 * time.Millisecond, Healed: Never}, {Acted: 10200 * time.Millisecond, Healed: Never}}, Cause{0, false, 10100 * time.Millisecond}},
		{"the leader's death, though another acted later", []Fault{{Acted: 9900 * time.Millisecond, Healed: Never, Leader: true}, {Acted: 9950 * time.Millisecond, Healed: Never}}, Cause{0, false, 9900 * time.Millisecond}},
		{"one that is in force", []Fault{{Acted: 2 * s, Healed: 20 * s, Leader: true}, {Acted: 3 * s, Healed: 4 * s, Leader: true}}, Cause{0, false, 10 * s}},
		{"the last heal", []Fault{{Acted: 2 * s, Healed: 9700 * time.Millisecond}, {Acted: 3 * s, Healed: 4 * s}}, Cause{0, true, 9700 * time.Millisecond}},
		{"a heal just after it", []Fault{{Acted: 2 * s, Healed: 10200 * time.Millisecond, Leader: true}}, Cause{0, true, 10200 * time.Millisecond}},
		{"an old heal", []Fault{{Acted: 2 * s, Healed: 5 * s}}, Cause{0, true, 10 * s}},
		{"one that acts during it does not own it", []Fault{{Acted: 11 * s, Healed: Never, Leader: true}}, Cause{-1, false, 10 * s}},
	} {
		if got := CauseOf(10*s, c.faults, 500*time.Millisecond); got != c.want {
			t.Errorf("%s: %+v, want %+v", c.what, got, c.want)
		}
	}
}

func BenchmarkMillion(b *testing.B) {
	rng := rand.New(rand.NewPCG(1, 2))
	ops := make([]history.Op, 1_000_000)
	for i := range ops {
		o := history.Op{Client: fmt.Sprintf("c%d", i%3), Via: fmt.Sprintf("n%d", i%5), Outcome: history.OK, Kind: history.Kind(i % 2), Due: time.Duration(i) * 30 * time.Microsecond}
		o.Return = o.Due + time.Duration(rng.IntN(1e7))
		if i > 400_000 && i < 450_000 {
			o.Return = 450_000 * 30 * time.Microsecond
		}
		ops[i] = o
	}
	slices.SortFunc(ops, func(a, b history.Op) int { return int(a.Return - b.Return) })
	for b.Loop() {
		load := NewLoad(Config{})
		for i := range ops {
			load.Add(&ops[i])
		}
		load.Parts(Window{Fault: 12 * time.Second, End: 30 * time.Second})
	}
}

// A leader that is lost while the load pauses is the cause of the outage that the next operation meets.
func TestBegan(t *testing.T) {
	const s = time.Second
	for want, f := range map[time.Duration]Fault{
		11 * s: {Acted: 11 * s, Healed: 20 * s, Leader: true},
		12 * s: {Acted: 11 * s, Healed: 20 * s},
	} {
		if got := Began(12*s, 2*s, []Fault{{Acted: 9 * s, Healed: Never, Leader: true}, f}); got != want {
			t.Errorf("%+v: %v, want %v", f, got, want)
		}
	}
}

// A member fails until 11 s, is not asked until 14 s, and fails again until 15 s: one outage, with an unknown time in its middle.
func TestUnaskedInTheMiddle(t *testing.T) {
	const s = time.Second
	load := NewLoad(Config{})
	for due := time.Duration(0); due < 30*s; due += 10 * time.Millisecond {
		o := history.Op{Client: "c1", Via: "n1", Outcome: history.OK, Due: due, Return: due + time.Millisecond}
		if due >= 10*s && due < 15*s {
			o.Outcome = history.Failed
		}
		if due < 11*s || due >= 14*s {
			load.Add(&o)
		}
	}
	got := load.Parts(Window{Fault: 10 * s, End: 30 * s}).Members[0].Outages
	if assert.Len(t, got, 1, "want one outage with 3 s in which nobody asked") {
		assert.Equal(t, 3*s, got[0].Unasked.Round(s/10), "want one outage with 3 s in which nobody asked")
	}
}

// A member is asked twice a second. Five failures in a row are an outage, though ten operations had no time to become due.
func TestMemberThatIsSeldomAsked(t *testing.T) {
	const s = time.Second
	for failures, certain := range map[time.Duration]bool{4: false, 5: true} {
		load := NewLoad(Config{})
		for due := time.Duration(0); due < 30*s; due += s / 2 {
			o := history.Op{Client: "c1", Via: "n1", Outcome: history.OK, Due: due, Return: due + time.Millisecond}
			if due >= 10*s && due < 10*s+failures*s/2 {
				o.Outcome = history.Failed
			}
			load.Add(&o)
		}
		m := load.Parts(Window{Fault: 10 * s, End: 30 * s}).Members[0]
		assert.Equal(t, 1, len(m.Outages)+len(m.Possible), "%d failures", failures)
		assert.Equal(t, certain, len(m.Outages) == 1, "%d failures", failures)
	}
}

// A member is killed while an answer is on its way. It was not down in the quiet time before.
func TestAnswerOnItsWay(t *testing.T) {
	const s, ms = time.Second, time.Millisecond
	load := NewLoad(Config{})
	for due := time.Duration(0); due < 30*s; due += 600 * ms {
		if due <= 12*s || due >= 15*s {
			load.Add(&history.Op{Client: "c1", Via: "n1", Outcome: history.OK, Due: due, Return: due + 40*ms})
		}
	}
	load.Down("n1", 12*s+30*ms, 15*s)
	got := load.Parts(Window{Fault: 12 * s, End: 30 * s}).Members[0].Outages
	if assert.Len(t, got, 1, "want one outage, from 12 s on") {
		assert.GreaterOrEqual(t, got[0].From, 12*s, "want one outage, from 12 s on")
	}
}
