package results_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/preview"
	"github.com/reckon-bench/reckon/results"
)

// runOfAnotherVersion stores the plan of a line such as "wan lossy --fault-loss=1", after edit has changed the file.
func runOfAnotherVersion(t *testing.T, line string, edit func(*results.PlanFile)) (*results.Dir, *plan.Plan) {
	t.Helper()
	args := strings.Split(line, " --")
	flags := plan.Flags{}
	for _, arg := range args[1:] {
		name, value, _ := strings.Cut(arg, "=")
		flags[name] = []string{value}
	}
	topology, fault, _ := strings.Cut(args[0], " ")
	p, err := plan.Simulated(plan.Args{System: "etcd", Topology: topology, Workload: "uniform", Fault: fault}, flags)
	require.NoError(t, err)
	dir, err := results.Create(t.TempDir() + "/run")
	require.NoError(t, err)
	t.Cleanup(func() { dir.Close() })
	file := results.NewSimulatedFile(p, dir.Path())
	file.Versions["reckon"] = "another"
	edit(&file)
	require.NoError(t, dir.WritePlan(file))
	return dir, p
}

// withFlag makes the file's flags mean something else than the run had.
func withFlag(name, value string) func(*results.PlanFile) {
	return func(f *results.PlanFile) {
		f.Flags[name] = []string{value}
		f.Given = slices.Compact(slices.Sorted(slices.Values(append(f.Given, name))))
	}
}

// inVersion2 adds to an edit that the file lacks what efff503f did not store.
func inVersion2(edit func(*results.PlanFile)) func(*results.PlanFile) {
	return func(f *results.PlanFile) {
		edit(f)
		f.PlanVersion = 2
		f.Shapes = nil
		for i, s := range f.Injections {
			f.Injections[i] = results.PlannedInjection{Fault: s.Fault, Name: s.Name, From: s.From, To: s.To, Patient: s.Patient}
		}
	}
}

func TestAStoredRunHasItsOwnLinks(t *testing.T) {
	const line = "simple none --link-latency=30ms --link-jitter=3ms --link-loss=1.23456 --link-rate=1234567"
	path := link.Path{From: "c1", To: "n1"}
	edit := withFlag("link-loss", "5")

	dir, ran := runOfAnotherVersion(t, line, edit)
	p, f, err := dir.Plan()
	if assert.NoError(t, err) {
		assert.True(t, maps.Equal(p.Links, ran.Links),
			"got %#v, other parts %q and %v, want exactly %#v", p.Links[path], f.Others, err, ran.Links[path])
		assert.True(t, p.HasOtherLinks, "p.Links[path] %#v, ran.Links[path] %#v", p.Links[path], ran.Links[path])
		assert.Nil(t, f.Others, "p.Links[path] %#v, ran.Links[path] %#v", p.Links[path], ran.Links[path])
	}

	dir, _ = runOfAnotherVersion(t, line, inVersion2(edit))
	p, _, err = dir.Plan()
	require.NoError(t, err)
	got := p.Links[path]
	assert.Equal(t, ran.Links[path].String(), got.String(), "from the text")
	assert.Equal(t, 3*time.Millisecond, got.Jitter, "from the text")
}

func TestAStoredRunHasNoNotesOnOtherLinks(t *testing.T) {
	const line = "wan none --wan-regions=a,b,london --link-latency=50ms"
	for latency, wantWarning := range map[string]bool{"50ms": true, "60ms": false} {
		dir, _ := runOfAnotherVersion(t, line, withFlag("link-latency", latency))
		p, _, err := dir.Plan()
		require.NoError(t, err)
		if got := preview.FlagWarnings(p); (len(got) > 0) != wantWarning {
			t.Errorf("flags that mean %s: got the warnings %q, want one: %t", latency, got, wantWarning)
		}
	}
}

func TestChangedPartsOfAStoredRun(t *testing.T) {
	const timeline = "simple timeline --faults=leader at=2s for=1s; lossy at=9s for=2s"
	nothing := func(*results.PlanFile) {}
	reword := func(f *results.PlanFile) { f.Injections[0].Name = "stop the leader" }
	// The name is that of the stored injection, so only the effect differs.
	otherLoss := func(f *results.PlanFile) {
		withFlag("fault-loss", "7")(f)
		f.Injections[0].Name = strings.Replace(f.Injections[0].Name, "5%", "7%", 1)
	}
	formerWording := inVersion2(func(f *results.PlanFile) {
		s := &f.Injections[0]
		s.Name = strings.Replace(s.Name, "the leader (or a follower, if it leads)", "one follower", 1)
	})
	for _, tc := range []struct {
		name, line string
		edit       func(*results.PlanFile)
		want       string
	}{
		{"nothing", timeline, nothing, ""},
		{"nothing, in version 2", timeline, inVersion2(nothing), ""},
		{"random faults", "simple random --duration=40s", nothing, ""},
		{"other words", timeline, reword, ""},
		{"other words, in version 2", timeline, inVersion2(reword), "faults"},
		{"the leader as the target", "simple partial-partition --leader=n2 --fault-target=n2", formerWording, ""},
		{"a follower as the target", "simple partial-partition --leader=n1 --fault-target=n2", formerWording, "faults"},
		{"a target that may lead", "simple partial-partition --fault-target=n2", formerWording, "faults"},
		{"another fault's wording", "simple flaky-link --leader=n2 --fault-target=n2", formerWording, "faults"},
		{"repeated cuts", "simple intermittent-partial --leader=n2 --fault-target=n2", formerWording, ""},
		{"another effect", "simple lossy --fault-loss=5", otherLoss, "faults"},
		{"another time", "simple leader", withFlag("fault-at", "3s"), "faults"},
		{"another latency", "simple none", withFlag("link-latency", "3ms"), "links"},
		{"a refused fault", "simple kill-n", withFlag("kill-n", "9"), "faults"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			dir, ran := runOfAnotherVersion(t, tc.line, tc.edit)
			p, f, err := dir.Plan()
			require.NoError(t, err)
			if got := strings.Join(f.ChangedParts(), " "); got != tc.want {
				t.Errorf("got the changed parts %q, want %q", got, tc.want)
			}
			isSame := func(a, b plan.Injection) bool {
				return a.From == b.From && a.To == b.To && a.Entry == b.Entry && a.Queue == b.Queue
			}
			if !slices.EqualFunc(p.Injections, ran.Injections, isSame) {
				t.Errorf("got the injections %+v, want %+v", p.Injections, ran.Injections)
			}
		})
	}
}

func TestRefusalsOnlyKeepARunFromBeingRepeated(t *testing.T) {
	for _, tc := range []struct{ line, flag, value, want string }{
		{"simple leader", "op-timeout", "10ms", "--op-timeout"},
		{"simple kill-n", "kill-n", "9", "fault kill-n"},
		{"simple none", "congestion-control", "bbr", "only CUBIC"},
		{"wan none --link-latency=80ms", "wan-unit", "rtt", "--wan-unit rtt"},
		{"wan none --wan-regions=a,b,c", "wan-regions", "us-east-1,b,c", `no times for "b"`},
	} {
		dir, _ := runOfAnotherVersion(t, tc.line, withFlag(tc.flag, tc.value))
		if _, _, err := dir.Plan(); err != nil {
			t.Errorf("--%s %s: reading the run: %v", tc.flag, tc.value, err)
		}
		if _, _, err := dir.PlanAgain(); !strings.Contains(fmt.Sprint(err), tc.want) {
			t.Errorf("--%s %s: repeating the run: got %v, want a refusal with %q", tc.flag, tc.value, err, tc.want)
		}
	}
}

func TestARepeatedRunNamesItsDifference(t *testing.T) {
	for _, tc := range []struct{ line, flag, value, want string }{
		{"simple leader", "link-latency", "20ms", "[]"},
		{"simple none", "link-latency", "3ms", `other links than another did: c1>n1 was "20ms", and is now "3ms"`},
		{"simple leader --fault-for=2s", "fault-at", "3s", `from 20 s to 22 s is now "kill the leader" from 3 s to 5 s`},
	} {
		dir, _ := runOfAnotherVersion(t, tc.line, withFlag(tc.flag, tc.value))
		p, f, err := dir.PlanAgain()
		require.NoError(t, err)
		if got := fmt.Sprint(f.Differences(p)); !strings.Contains(got, tc.want) {
			t.Errorf("--%s %s: got %s, want %s", tc.flag, tc.value, got, tc.want)
		}
	}
}

func TestARunWithAnotherDerivedFlagIsAnotherExperiment(t *testing.T) {
	p, err := plan.Simulated(plan.Args{System: "etcd", Topology: "simple", Workload: "lock", Fault: "none"}, nil)
	require.NoError(t, err)
	dir, _ := runOfAnotherVersion(t, "simple none", func(f *results.PlanFile) {
		*f = results.NewSimulatedFile(p, t.TempDir())
		f.Versions["reckon"] = "another"
		f.Flags["op-timeout"] = []string{"5s"}
	})
	again, f, err := dir.PlanAgain()
	require.NoError(t, err)
	const want = "--op-timeout was 5s, and is now 10.5s"
	got := f.Differences(again)
	assert.Contains(t, got, want)
	assert.Contains(t, f.ChangedParts(), "flags")
}
