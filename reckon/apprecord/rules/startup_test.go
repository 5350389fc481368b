package rules

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/apprecord"
)

// A script is what an application does, by the second since its start.
type script map[int]func(*world)

// playUntilSteady returns after how many seconds the load began.
func (w *world) playUntilSteady(s script) (seconds int) {
	for ; !w.IsSteady(); seconds++ {
		if s[seconds] != nil {
			s[seconds](w)
		}
		w.wait(1)
	}
	w.beginLoad()
	return seconds
}

func acquire(id int64, key string) func(*world) { return func(w *world) { w.register("c1", id, key) } }
func release(id int64) func(*world)             { return func(w *world) { delete(w.leases, id) } }

// nextJob replaces the lock job/2 between two snapshots.
func nextJob(w *world) { release(2)(w); acquire(3, "job/3")(w) }

func TestSurveyExpectsWhatLasts(t *testing.T) {
	const usual = "within 1s; 1 key svc/1; 1 watch cfg/"
	growing := script{}
	grown := ""
	for i := range 20 {
		growing[15*i] = acquire(int64(i+2), fmt.Sprint("svc/", i+2))
		if 15*i+10 < 90 {
			grown += fmt.Sprintf("1 key svc/%d; ", i+2)
		}
	}
	for name, c := range map[string]struct {
		script        script
		seconds       int
		want, givenUp string
	}{
		"steady":           {nil, 30, usual, ""},
		"a short lock":     {script{0: acquire(2, "lock/a"), 8: release(2)}, 30, usual, ""},
		"a long migration": {script{0: acquire(2, "lock/a"), 25: release(2)}, 36, usual, "the key lock/a"},
		"a late key":       {script{25: acquire(2, "x/2")}, 47, "within 26s; 1 key svc/1; 1 key x/2; 1 watch cfg/", ""},
		"a smaller pool":   {script{0: acquire(2, "svc/2"), 15: release(2)}, 30, usual, "the key svc/2"},
		"never steady":     {growing, 90, "within 1m16s; 1 key svc/1; " + grown + "1 watch cfg/", ""},
		"a lease of a day": {script{0: func(w *world) { w.lease("c1", 2, "day", 24*time.Hour) }}, 30, usual, ""},
		"one job after another": {
			script{0: acquire(2, "job/2"), 15: nextJob}, 30, usual, "the key job/*",
		},
		"a job that runs again": {
			script{0: acquire(2, "job/2"), 12: release(2), 14: acquire(3, "job/3")}, 30, usual, "the key job/*",
		},
	} {
		w := startWorld(apprecord.Config{Mode: apprecord.Survey}, nil)
		seconds := w.playUntilSteady(c.script)
		got := w.keptText()
		givenUp := w.givenUp()
		assert.GreaterOrEqual(t, seconds, c.seconds-1, name)
		assert.LessOrEqual(t, seconds, c.seconds+1, name)
		assert.Equal(t, c.want, got, name)
		assert.Equal(t, c.givenUp, givenUp, name)
		assert.LessOrEqual(t, w.Stall(), time.Duration(0), name)
	}
}

func TestStallDisturbsASurveyIfALossFollows(t *testing.T) {
	for lostAt, want := range map[int]time.Duration{4: 0, 7: 6 * time.Second, 20: 0} {
		w := startWorld(apprecord.Config{Mode: apprecord.Survey}, nil)
		w.playUntilSteady(script{5: func(w *world) { w.now += 5 * time.Second }, lostAt: release(1)})
		if got := w.Stall().Round(time.Second); got != want {
			t.Errorf("a loss at %d s: stalled for %v, want %v", lostAt, got, want)
		}
	}
}

func expecting(t *testing.T, text string) apprecord.Config {
	c := apprecord.Config{Mode: apprecord.Scenario}
	require.NoError(t, c.Expected.UnmarshalText([]byte(text)))
	return c
}

func TestControlDoesNotKeepALockThatIsReplaced(t *testing.T) {
	w := newScenario(apprecord.Config{}, acquire(2, "job/2"))
	w.wait(5)
	nextJob(w)
	w.wait(15)
	if got := w.keptText(); got != "within 1s; 1 key svc/1; 1 watch cfg/" {
		t.Errorf("it keeps %q", got)
	}
}

func TestScenarioWaitsForItsExpectations(t *testing.T) {
	for name, c := range map[string]struct {
		script script
		want   []string
	}{
		"late":  {script{20: acquire(2, "n/ant")}, []string{"registered n/ant"}},
		"never": {nil, []string{"absent the key n/ant"}},
		"after a similar lock": {
			script{0: acquire(2, "n/lock"), 15: release(2), 20: acquire(3, "n/ant")}, []string{"registered n/ant"},
		},
	} {
		w := startWorld(expecting(t, "within 20s; 1 key n/ant"), nil)
		w.playUntilSteady(c.script)
		var got []string
		for _, e := range w.events {
			if e.Detail != "" {
				got = append(got, string(e.Step)+" "+e.Detail)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: %q", name, got)
		}
	}
}

func TestSegmentThatDiffersBetweenStartsIsAnID(t *testing.T) {
	w := startWorld(expecting(t, "within 1s; 1 key n/ant/up"), acquire(2, "n/bee/up")).beginLoad()
	w.revoke(2)
	w.register("c1", 3, "n/cat/up")
	if got := w.judge(t, apprecord.Registrations, nil); got != "kept: " {
		t.Error(got)
	}
}

func TestExpectationsFitIntoAnArgument(t *testing.T) {
	w := startWorld(apprecord.Config{Mode: apprecord.Survey}, func(w *world) {
		for i := range 100 {
			w.register("c1", int64(i+2), fmt.Sprint("x", i, "/")+strings.Repeat("y", 2000+i))
		}
	}).beginLoad()
	text := w.keptText()
	want := []string{"it covers 17 of 101 registrations"}
	gaps := w.Gaps[apprecord.Registrations]
	assert.LessOrEqual(t, len(text), apprecord.MaxExpectedBytes, "%d bytes", len(text))
	assert.True(t, strings.HasSuffix(text, "1 watch cfg/"), "%d bytes: %q", len(text), gaps)
	assert.True(t, slices.Equal(gaps, want), "%d bytes: %q", len(text), gaps)
}
