package rules

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/workloads/app/drillcases"
)

// recorded also has the drills that the nightly does not repeat. The last one depends on chance, because its
// snapshot must be saved while the controller holds a lock. The programs of the others are not in the repository.
var recorded = append([]drillcases.Case{
	{Program: "busy-controller", Scenario: "cut-off"},
	{Program: "gateway-from-present", Scenario: "no-quorum", Failure: "c1 missed a change in cfg/"},
	{Program: "ignores-unlock", Scenario: "request-dropped", Failure: "c1 left behind the lock /locks/report"},
	{Program: "svc controller", Scenario: "restored", Warning: "left behind the lock .*/locks/default/web"},
}, drillcases.All...)

func readRecord(t *testing.T, c drillcases.Case) []byte {
	record, err := os.ReadFile(filepath.Join("testdata", c.Name()+".jsonl.gz"))
	require.NoError(t, err)
	return record
}

// findingsOf returns the findings of a record.
func findingsOf(t *testing.T, record []byte) (all []apprecord.Finding) {
	_, events, err := Replay(bytes.NewReader(record))
	require.NoError(t, err)
	for _, e := range events {
		if slices.Contains([]history.Step{apprecord.Absent, apprecord.Stalled, apprecord.RecoveredLate}, e.Step) {
			t.Errorf("the run is inconclusive: %s %s", e.Step, e.Detail)
		} else if slices.Contains(apprecord.Rules(), apprecord.Rule(e.Subject)) {
			all = append(all, apprecord.FindingOf(e))
		}
	}
	return all
}

// The records are those of real drills, after their controls. Most shapes shared a drill of an older reckon, each below
// a --root of its own, and their inputs were then separated by that prefix. This records each case again:
//
//	RECKON_EXHAUSTIVE=1 go test ./cmd/reckon/e2e -run TestNightlyDrillJudgesEachShape -timeout 2h \
//		-drill-records "$PWD/reckon/apprecord/rules/testdata"
func TestRecordedDrills(t *testing.T) {
	for _, c := range recorded {
		t.Run(c.Name(), func(t *testing.T) {
			texts := map[history.Step][]string{}
			for _, f := range findingsOf(t, readRecord(t, c)) {
				texts[f.Outcome] = append(texts[f.Outcome], f.Detail+"\n"+f.Rule.Remedy())
			}
			broken := texts[apprecord.RuleBroken]
			warned := texts[apprecord.RuleWarned]
			switch {
			case c.Failure != "":
				isAboutALock := strings.Contains(c.Failure, "lock")
				if isAboutALock && len(warned) > 0 {
					t.Errorf("got the warnings %q, want none beside the lock that explains them", warned)
				}
				if assert.Len(t, broken, 1, "want one that matches %s", c.Failure) {
					assert.Regexp(t, c.Failure, broken[0], "want one that matches %s", c.Failure)
				}
			case c.Warning != "":
				assert.Empty(t, broken)
				assert.True(t, slices.ContainsFunc(warned, regexp.MustCompile(c.Warning).MatchString),
					"got the failures %q and the warnings %q, want the warning %s", broken, warned, c.Warning)
			case len(broken)+len(warned) > 0 || len(texts[apprecord.RuleKept]) == 0:
				t.Errorf("got %q, want a kept rule, and no failure or warning", texts)
			}
		})
	}
}

// A speller gives each segment of a name another spelling.
type speller struct {
	rng      *rand.Rand
	alphabet string
	spelt    map[string]string
}

func (s speller) name(name string) string {
	segments := strings.Split(name, "/")
	for i, segment := range segments {
		for segment != "" && segment != "*" && len(s.spelt[segment]) < 8 {
			s.spelt[segment] += string(s.alphabet[s.rng.IntN(len(s.alphabet))])
		}
		if s.spelt[segment] != "" {
			segments[i] = s.spelt[segment]
		}
	}
	return strings.Join(segments, "/")
}

// keys renames a key or a directory. The records have no other ranges that matter to a rule.
func (s speller) keys(r apprecord.Range) apprecord.Range {
	if r.Key = s.name(strings.TrimSuffix(r.Key, "\x00")); r.End != "" {
		r.End = apprecord.PrefixEnd(r.Key)
	}
	return r
}

func (s speller) kind(k apprecord.RequestKind) apprecord.RequestKind {
	return k.MapKeys(func(_, key string) string {
		key, _ = url.PathUnescape(key)
		return s.name(key)
	})
}

func (s speller) expectations(x *apprecord.Expectations) {
	for i, h := range x.Holdings {
		x.Holdings[i].Pattern = s.name(h.Pattern)
	}
	for i, r := range x.Routines {
		x.Routines[i].Kind = s.kind(r.Kind)
	}
	for i, k := range x.Requests {
		x.Requests[i] = s.kind(k)
	}
}

func (s speller) input(in apprecord.Input) apprecord.Input {
	in.Entry.Range, in.Entry.Request = s.keys(in.Entry.Range), s.kind(in.Entry.Request)
	in.Request.Kind = s.kind(in.Request.Kind)
	for i, r := range in.Request.Keys {
		in.Request.Keys[i] = s.keys(r)
	}
	for _, l := range in.Snapshot.Leases {
		for i, key := range l.Keys {
			l.Keys[i] = s.name(key)
		}
	}
	renamed := map[apprecord.Range]map[string]apprecord.KeyState{}
	for r, states := range in.Snapshot.Keys {
		renamed[s.keys(r)] = map[string]apprecord.KeyState{}
		for key, state := range states {
			renamed[s.keys(r)][s.name(key)] = state
		}
	}
	in.Snapshot.Keys = renamed
	return in
}

func TestSpellingOfKeysChangesNoVerdict(t *testing.T) {
	outcomes := func(t *testing.T, record []byte) (text string) {
		for _, f := range findingsOf(t, record) {
			text += fmt.Sprintf("%s %s; ", f.Rule, f.Outcome)
		}
		return text
	}
	for i, c := range testenv.Few(3, recorded) {
		t.Run(c.Name(), func(t *testing.T) {
			record := readRecord(t, c)
			want := outcomes(t, record)
			for _, alphabet := range []string{"abcdefghijklmnopqrstuvwxyz", "0123456789"} {
				s := speller{rand.New(rand.NewPCG(1, uint64(i))), alphabet, map[string]string{}}
				var renamed bytes.Buffer
				var r *apprecord.Recorder
				begin := func(c apprecord.Config) {
					s.expectations(&c.Expected)
					r = apprecord.NewRecorder(&renamed, c)
				}
				add := func(in apprecord.Input) { r.Add(s.input(in)) }
				err := apprecord.ReadRecord(bytes.NewReader(record), begin, add)
				require.NoError(t, err)
				require.NoError(t, r.Close())
				if got := outcomes(t, renamed.Bytes()); got != want {
					t.Errorf("spelt with %s:\n got %s\nwant %s", alphabet, got, want)
				}
			}
		})
	}
}
