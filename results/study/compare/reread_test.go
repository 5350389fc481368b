package compare

import (
	"testing"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/study/archive"
)

func TestOnlyAnotherReleasesReadingOfTheSameFileIsReread(t *testing.T) {
	run := func(release, fileFlag, hash, flag, value string) Run {
		p := &archive.Plan{Flags: plan.Flags{flag: {value}}, Versions: map[string]string{"reckon": release}}
		p.Origin.Files = map[string]plan.InputFile{fileFlag: {Name: "f", SHA256: hash}}
		return Run{plan: p}
	}
	pings := func(release, hash, table string) Run {
		return run(release, "link-distribution", hash, "link-distribution", "trace:"+table)
	}
	log := func(release, nodes string, imported plan.Flags) Run {
		r := run(release, "etcd-config", "h", "number-nodes", nodes)
		r.file = &plan.Import{Flag: "etcd-config", File: "f", FlagsBefore: imported}
		return r
	}
	const changed = "reckon's reading of f has changed"
	const read = "A@1ms±1ms; 7 delays were read as rtt"
	for name, tc := range map[string]struct {
		then, now Run
		want      string
	}{
		"another table":  {pings("1", "h", "A@1ms±1ms"), pings("2", "h", "B@1ms±1ms"), changed},
		"other notes":    {pings("1", "h", read), pings("2", "h", read+"; a new note"), ""},
		"an edited file": {pings("1", "h", "A@1ms±1ms"), pings("2", "i", "B@1ms±1ms"), ""},
		"no hash":        {pings("1", "", "A@1ms±1ms"), pings("2", "", "B@1ms±1ms"), ""},
		"one node":       {log("1", "3", nil), log("2", "1", plan.Flags{"number-nodes": {"3"}}), changed},
		"a typed size":   {log("1", "3", nil), log("2", "1", nil), ""},
		"one release":    {log("2", "3", nil), log("2", "1", plan.Flags{"number-nodes": {"3"}}), ""},
	} {
		if got := Reread(tc.then, tc.now); got != tc.want {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
}

func TestRateThatHostsNowShareIsReread(t *testing.T) {
	run := func(release string, setup results.Setup) Run {
		p := &archive.Plan{Versions: map[string]string{"reckon": release}}
		return Run{plan: p, conditions: &conditions.Conditions{Setup: setup}}
	}
	perPath := results.Setup{LossOrRateLimit: true}
	shared := results.Setup{LossOrRateLimit: true, SharedRate: true}
	for name, tc := range map[string]struct {
		then, now Run
		want      bool
	}{
		"an upgrade":               {run("1", perPath), run("2", shared), true},
		"a rate of each path":      {run("1", perPath), run("2", perPath), false},
		"a later upgrade":          {run("2", shared), run("3", shared), false},
		"a new rate":               {run("2", perPath), run("2", shared), false},
		"a new rate in an upgrade": {run("1", results.Setup{}), run("2", shared), false},
	} {
		if got := Reread(tc.then, tc.now) != ""; got != tc.want {
			t.Errorf("%s: got a new baseline: %t, want %t", name, got, tc.want)
		}
	}
}
