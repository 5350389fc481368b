package conditions

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

// configured returns the configuration of a run, given the settings that it has from its file, and its own flags. The
// pseudo-flags system, simulated and file describe the run.
func configured(fromFile, typed string) Config {
	run := results.PlanFile{Flags: plan.Flags{}, Import: &plan.Import{File: "a.yaml", FlagsBefore: plan.Flags{}}}
	run.Args.System = "etcd"
	for word := range strings.FieldsSeq(typed) {
		switch name, value, _ := strings.Cut(word, ":"); name {
		case "system":
			run.Args.System = value
		case "simulated":
			run.Versions = map[string]string{"system": results.Simulated}
		case "file":
			run.Import.File = value
		default:
			run.Flags[name] = append(run.Flags[name], value)
		}
	}
	own := maps.Clone(run.Flags)
	for word := range strings.FieldsSeq(fromFile) {
		name, value, _ := strings.Cut(word, ":")
		if name == "system" {
			run.Import.SystemBefore = run.Args.System
			run.Args.System = value
			continue
		}
		run.Flags[name] = append([]string{value}, run.Flags[name]...)
		run.Import.FlagsBefore[name] = own[name]
	}
	run.Given = slices.Sorted(maps.Keys(run.Flags))
	return ConfigOf(run)
}

func TestSettingsTellVersionsOfAConfigurationApart(t *testing.T) {
	const first = "failure-timeout:2s etcd-flag:heartbeat-interval=100 etcd-flag:snapshot-count=5"
	for name, tc := range map[string]struct {
		fromFile, typed string
		want            int
	}{
		"a repeat":           {first, "", 1},
		"another rate":       {first, "rate:5", 1},
		"a flag of etcd":     {first, "etcd-flag:max-wals=3", 1},
		"an overridden flag": {"etcd-flag:snapshot-count=5", "failure-timeout:1s", 1},
		"an override":        {"failure-timeout:2s etcd-flag:heartbeat-interval=100", "etcd-flag:snapshot-count=9", 1},
		"simulated":          {"failure-timeout:2s", "simulated", 1},
		"another system":     {"failure-timeout:2s", "system:etcd@v3.5.1", 1},
		"another file":       {"failure-timeout:3s", "file:b.yaml", 1},
		"an edited flag":     {strings.Replace(first, "2s", "3s", 1), "", 2},
		"edited, overridden": {"etcd-flag:snapshot-count=6", "failure-timeout:1s", 2},
		"an added setting":   {first + " etcd-flag:max-wals=3", "rate:5", 2},
		"an added flag":      {first + " tls:all", "", 2},
		"a removed flag":     {"etcd-flag:heartbeat-interval=100 etcd-flag:snapshot-count=5", "", 2},
		"no pre-vote":        {first + " system:etcd-no-pre-vote", "", 2},
	} {
		a := configured(first, "")
		b := configured(tc.fromFile, tc.typed)
		for _, order := range [][]Config{{a, b, a, {}}, {b, a, b, {}}} {
			if got, want := ConfigVersions(order), []int{1, tc.want, 1, 1}; !slices.Equal(got, want) {
				t.Errorf("%s: got the versions %v, want %v", name, got, want)
			}
		}
	}
}
