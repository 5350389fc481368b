package hunt

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
)

func TestTemplate(t *testing.T) {
	for text, want := range map[string]string{
		"8e9e05c52164694d became leader at term 2":  "# became leader at term #",
		"dial 10.0.0.1:2380 10.0.0.2:2380  refused": "dial # refused",
		"a b c d e f g h i j k l m n":               "a b c d e f g h i j k l",
		"":                                          "",
	} {
		if got := template(text); got != want {
			t.Errorf("%q: %q, want %q", text, got, want)
		}
	}
}

// Two runs that differ only in names and times show the same.
func TestOf(t *testing.T) {
	run := func(first, second string, term uint64) *history.History {
		return &history.History{
			Ops: []history.Op{{Kind: history.Write, Outcome: history.Unknown, Error: "no answer from " + first}, {Kind: history.Read, Outcome: history.OK}},
			Events: []history.Event{
				history.NewLeads(first, term), history.NewNoise(nil), history.NewHealed(0, "leader"), history.NewLeaderless(), history.NewLeads(second, term+1),
				history.NewEnded(first, "by itself"), history.NewLeads(first, term+2),
			},
		}
	}
	want := []string{
		"error: write unknown: no answer from #", "leaders: a b a", "order: ended, somebody leads", "order: leader healed, nobody leads",
		"order: nobody leads, somebody leads", "order: somebody leads, ended", "order: somebody leads, leader healed",
	}
	for _, h := range []*history.History{run("n1", "n2", 2), run("n3", "n1", 7)} {
		if d := cmp.Diff(want, traitsOf(h)); d != "" {
			t.Errorf("(-want +got):\n%s", d)
		}
	}
	if got := traitsOf(&history.History{}); len(got) > 0 {
		t.Errorf("nothing shows %q", got)
	}
}

func TestLogs(t *testing.T) {
	path := filepath.Join(t.TempDir(), "n1.log")
	text := `{"level":"warn","msg":"prober found high clock drift","error":"dial n2"}` + "\nstarted at 12:00\nstarted at 12:01\n\n{half"
	all := map[string]bool{}
	require.NoError(t, errors.Join(os.WriteFile(path, []byte(text), 0o666), ofLog(path, all), ofLog(path+"x", all)))
	want := map[string]bool{"log: prober found high clock drift dial #": true, "log: started at #": true, "log: {half": true}
	if d := cmp.Diff(want, all); d != "" {
		t.Errorf("(-want +got):\n%s", d)
	}
}

// Only runs that show something new are varied, the latest first and each in its turn; the same hunt picks
// the same runs.
func TestPicker(t *testing.T) {
	rare := uint64(0) // the run that shows something more
	pick := func() (all []NovelTry) {
		var p Picker
		rare = 0
		for n := uint64(1); n <= 40; n++ {
			try := p.Next(n, 20*time.Second)
			all = append(all, try)
			traits := []string{"always"}
			if n > 9 && rare == 0 && !try.Varied() {
				rare = n
				traits = append(traits, "rare")
			}
			if fresh := p.AddTraits(try, traits); (n == 1 || n == rare) != (len(fresh) == 1) {
				t.Fatalf("run %d shows %q for the first time", n, fresh)
			}
		}
		return all
	}
	all := pick()
	varied := map[uint64]int{}
	for i, try := range all {
		if !try.Varied() {
			assert.Equal(t, uint64(i+1), try.Seed, "run %d is %v", i+1, try)
			assert.Len(t, try.Flags(), 1, "run %d is %v", i+1, try)
			continue
		}
		varied[try.Seed]++
		if try.At < 2*time.Second || try.At+try.For > 19*time.Second {
			t.Errorf("%v: the faults are not within the load", try.Flags())
		}
	}
	n := varied[1] + varied[rare]
	assert.GreaterOrEqual(t, n, 10, "varied by seed")
	assert.LessOrEqual(t, n, 30, "varied by seed")
	assert.Len(t, varied, 2, "varied by seed")
	assert.GreaterOrEqual(t, varied[rare], 5, "varied by seed")
	if !slices.Equal(all, pick()) {
		t.Error("the same hunt picks other runs")
	}
}
