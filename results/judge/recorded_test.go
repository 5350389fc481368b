package judge

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
)

// TestOldRecords judges runs that were recorded before facts were typed: events say in text alone
// what was seen, held, laid over the links and worked on. want.json is the summary that the reckon
// of that day made of each; verdicts and numbers must be the same. Keys may be added, and what is
// written for people may change. Where the definitions' version rose, its numbers are those of the
// new definitions, which resultstest.Recount works out in another way.
func TestOldRecords(t *testing.T) {
	all, err := filepath.Glob("testdata/recorded/*")
	require.NoError(t, err, "recorded runs")
	require.GreaterOrEqual(t, len(all), 2, "recorded runs")
	for _, from := range all {
		t.Run(filepath.Base(from), func(t *testing.T) {
			dir := copied(t, from)
			_, err := testJudge.Conclude(dir)
			require.NoError(t, err)
			got := readAny(t, dir.Path("summary.json"))
			want := readAny(t, dir.Path("want.json"))
			delete(want.(map[string]any), "definitions")
			for _, d := range differences("", want, got) {
				t.Error(d)
			}
			h, info, err := summary.Read(dir)
			require.NoError(t, err)
			s, err := summary.Again(dir)
			require.NoError(t, err)
			page, err := os.ReadFile(dir.Path(results.ReportFile))
			require.NoError(t, err)
			for _, wrong := range append(resultstest.Recount(h, info, s), resultstest.Flushes(h, info, string(page))...) {
				t.Errorf("recounted: %s", wrong)
			}
			if assert.Len(t, s.Outages.Members, 3,
				"n2 was cut off or dead for seconds, and its outage is %+v", s.Outages.Members) {
				assert.Equal(t, "n2", s.Outages.Members[1].Name,
					"n2 was cut off or dead for seconds, and its outage is %+v", s.Outages.Members)
				assert.GreaterOrEqual(t, s.Outages.Members[1].Length, 2000.0,
					"n2 was cut off or dead for seconds, and its outage is %+v", s.Outages.Members)
			}
			assert.True(t, got.(map[string]any)["verdict"] == "valid",
				"the recorded run injected nothing, or is not valid: %v", got)
			assert.NotEmpty(t, got.(map[string]any)["strikes"].([]any),
				"the recorded run injected nothing, or is not valid")
		})
	}
}

// A fact that the old text does not hold must not be found in it.
func TestOldRecordsAreNotReadInto(t *testing.T) {
	path := filepath.Join(t.TempDir(), "run")
	require.NoError(t, os.CopyFS(path, os.DirFS("testdata/recorded/isolate")))
	events, err := os.ReadFile(filepath.Join(path, "events.jsonl"))
	require.NoError(t, err)
	const text = `"detail":"struck: 30 probes`
	if strings.Count(string(events), text) != 1 {
		t.Fatal("the record says nothing of probes")
	}
	lied := strings.Replace(string(events), text, `"detail":"30 probes`, 1)
	require.NoError(t, os.WriteFile(filepath.Join(path, "events.jsonl"), []byte(lied), 0o666))
	dir, err := results.Open(path)
	require.NoError(t, err)
	s, err := testJudge.Conclude(dir)
	require.NoError(t, err)
	if s.Verdict != results.StatusInconclusive || s.Injections[0].Verified {
		t.Errorf("%s, verified %v: nobody saw the injection", s.Verdict, s.Injections[0].Verified)
	}
}

// copied returns a copy of the recorded run.
func copied(t *testing.T, from string) *results.Dir {
	t.Helper()
	path := filepath.Join(t.TempDir(), "run")
	require.NoError(t, os.CopyFS(path, os.DirFS(from)))
	dir, err := results.Open(path)
	require.NoError(t, err)
	return dir
}

func readAny(t *testing.T, path string) (v any) {
	t.Helper()
	b, err := os.ReadFile(path)
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(b, &v))
	return v
}

// forPeople reports whether the key of the object is text that may change.
func forPeople(of map[string]any, key string) bool {
	_, isCheck := of["detail"]
	_, isInjection := of["planned_s"]
	return key == "reason" || key == "notes" || isCheck && !isInjection && key == "detail" ||
		isInjection && key == "name"
}

// differences lists where got does not hold what want does.
func differences(at string, want, got any) (all []string) {
	switch w := want.(type) {
	case map[string]any:
		g, ok := got.(map[string]any)
		if !ok {
			return []string{fmt.Sprintf("%s is %v, not an object", at, got)}
		}
		for _, key := range slices.Sorted(maps.Keys(w)) {
			if !forPeople(w, key) {
				all = append(all, differences(at+"."+key, w[key], g[key])...)
			}
		}
	case []any:
		g, ok := got.([]any)
		if !ok || len(g) != len(w) {
			return []string{fmt.Sprintf("%s is %v, was %v", at, got, want)}
		}
		for i := range w {
			all = append(all, differences(fmt.Sprintf("%s[%d]", at, i), w[i], g[i])...)
		}
	default:
		if !reflect.DeepEqual(want, got) {
			return []string{fmt.Sprintf("%s is %v, was %v", at, got, want)}
		}
	}
	return all
}

// What an injection is called may change from release to release; when it happens may not.
func TestPlanThatDoesNotFollowFromItsArguments(t *testing.T) {
	dir := copied(t, "testdata/recorded/isolate")
	for _, c := range []struct {
		what    string
		change  func(*results.PlannedInjection)
		refused bool
	}{
		{"the same", func(*results.PlannedInjection) {}, false},
		{"another name", func(s *results.PlannedInjection) { s.Name = "cut off whoever leads" }, false},
		{"another time", func(s *results.PlannedInjection) { s.From++ }, true},
		{"another fault", func(s *results.PlannedInjection) { s.Fault = "leader" }, true},
	} {
		file, err := dir.ReadPlan()
		require.NoError(t, err)
		file.PlanVersion = results.PlanVersion // or it is the run of another version
		was := file.Injections[0]
		c.change(&file.Injections[0])
		require.NoError(t, dir.WritePlan(file))
		if _, _, err := dir.Plan(); (err != nil) != c.refused {
			t.Errorf("%s: %v", c.what, err)
		}
		file.Injections[0] = was
		require.NoError(t, dir.WritePlan(file))
	}
}
