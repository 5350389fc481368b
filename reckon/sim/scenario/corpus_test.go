package scenario

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/sim/world"
	_ "github.com/reckon-bench/reckon/systems" // which scenarios name
)

// corpus holds the scenarios that once failed, or that somebody crafted.
const corpus = "../testdata/*.yaml"

// least is how many there are at least: files are added, and never removed. Raise it with each.
const least = 16

// Every scenario of the corpus is what it says: all that must hold does, and a planted defect is found.
func TestCorpus(t *testing.T) {
	files, err := filepath.Glob(corpus)
	require.NoError(t, err, "want at least %d", least)
	require.GreaterOrEqual(t, len(files), least, "want at least %d", least)
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".yaml"), func(t *testing.T) {
			t.Parallel()
			f, err := os.Open(file)
			require.NoError(t, err)
			defer f.Close()
			s, err := Read(f)
			require.NoError(t, err)
			if s.About == "" {
				t.Error("does not say what it is about")
			}
			w, err := s.Run()
			found := ""
			if failure, ok := errors.AsType[*world.Failure](err); ok {
				found = failure.Name
			}
			if found != s.Finds {
				t.Errorf("finds %q, want %q: %v", found, s.Finds, err)
			}
			for _, e := range w.History.Events {
				if e.Kind == "missed" {
					t.Errorf("%s did not happen: %s", e.Subject, e.Detail)
				}
			}
		})
	}
}

// What is wrong with a file is said in one line.
func TestReadRefuses(t *testing.T) {
	const good = "seed: 1\ncluster: {members: 3, election-timeout: 1s}\nlasts: 1s\n"
	_, err := Read(strings.NewReader(good))
	require.NoError(t, err)
	for text, want := range map[string]string{
		"":                 "empty",
		good + "sead: 2\n": "sead",
		strings.Replace(good, "{", "{system: gosip, ", 1):                        `did you mean "gossip"?`,
		strings.Replace(good, "{", "{options: {ack: all}, ", 1):                  "options: only systems other than",
		strings.Replace(good, "{", "{system: gossip, options: {ack: most}, ", 1): "--ack",
		strings.Replace(good, "{", "{system: gossip, options: {acks: all}, ", 1): `no option "acks"`,
		good + "operations: [{at: 0s, through: n4, do: read 3}]":                 "no member n4",
		"seed: -1\n":                                            "line 1",
		strings.Replace(good, "3", "12", 1):                     "members 12",
		good + "timeline: [{do: n1 explode}]":                   `unknown fault hook "explode"`,
		good + "timeline: [{do: n1 disk slo 3}]":                `did you mean "disk slow"?`,
		good + "timeline: [{do: n1 disk slow}]":                 "want n1 disk slow FACTOR",
		good + "timeline: [{at: 1s}]":                           `want exactly one of the keys "do" and "want"`,
		good + "timeline: [{want: n1 sings}]":                   `unknown predicate "sings"`,
		good + "links: {all: delay=fast}":                       "delay=fast",
		good + "operations: [{at: 0s, do: add 3}]":              "want read KEY, write KEY=VALUE or delete KEY",
		good + "operations: [{at: 0s, client: c7, do: read 3}]": "no client c7",
	} {
		_, err := Read(strings.NewReader(text))
		assert.ErrorContains(t, err, want, "%q: want one line with %q", text, want)
		assert.NotContains(t, err.Error(), "\n", "%q: want one line with %q", text, want)
	}
}

// A scenario that is written and read again is the same run.
func TestScenariosAreTheirFiles(t *testing.T) {
	for seed := range uint64(20) {
		s := Trial{Seed: seed, Duration: ms * 500}.Draw()
		for _, s := range []Scenario{s, s.Listed()} {
			again, err := Read(strings.NewReader(string(s.Encode())))
			if err != nil {
				t.Fatalf("%v\n%s", err, s.Encode())
			}
			a, _ := s.Run()
			b, _ := again.Run()
			if a.Loop.Digest() != b.Loop.Digest() {
				t.Errorf("seed %d is another run once it has been written and read", seed)
			}
		}
	}
}
