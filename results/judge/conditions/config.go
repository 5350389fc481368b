package conditions

import (
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

// A Config is what a run recorded of the file of --etcd-config. That file's hash is private, so only the settings tell
// its versions apart in published runs.
type Config struct {
	file      string
	system    string // as the user gave it
	simulated bool
	settings  map[string]string // those that the run has from the file
	before    plan.Flags        // as in plan.Import
	given     []string
}

// ConfigOf returns the configuration of a run. It is zero if the run has no such file.
func ConfigOf(run results.PlanFile) Config {
	if run.Import == nil {
		return Config{}
	}
	c := Config{
		file: run.Import.File, system: run.Import.GivenSystem(run.Args.System),
		simulated: run.Versions["system"] == results.Simulated,
		settings:  map[string]string{}, before: run.Import.FlagsBefore, given: run.Given,
	}
	if run.Import.SystemBefore != "" {
		c.settings["system"], _, _ = strings.Cut(run.Args.System, "@")
	}
	for flag, before := range c.before {
		values := run.Flags[flag]
		if len(before) < len(values) { // the file added its values in front of the user's list
			values = values[:len(values)-len(before)]
		}
		for _, value := range values {
			if name, _, isPair := strings.Cut(value, "="); isPair {
				c.settings[flag+" "+name] = value
			} else {
				c.settings[flag] = value
			}
		}
	}
	return c
}

// ConfigVersions numbers the versions of each file from 1, and returns the version of each configuration.
func ConfigVersions(all []Config) []int {
	numbers := make([]int, len(all))
	known := map[string]int{}           // most runs are repeats
	versions := map[string][][]Config{} // by file
	for i, c := range all {
		key := fmt.Sprint(c)
		if known[key] == 0 {
			agrees := func(version []Config) bool { return !slices.ContainsFunc(version, c.Differs) }
			k := slices.IndexFunc(versions[c.file], agrees)
			if k < 0 {
				k = len(versions[c.file])
				versions[c.file] = append(versions[c.file], nil)
			}
			versions[c.file][k] = append(versions[c.file][k], c)
			known[key] = k + 1
		}
		numbers[i] = known[key]
	}
	return numbers
}

// Differs reports whether the settings show that the two runs had files of different content.
func (c Config) Differs(other Config) bool {
	for name, value := range c.settings {
		if otherValue, ok := other.settings[name]; ok && value != otherValue {
			return true
		}
	}
	// A run also lacks a setting that its command line overrides, or that its system does not have.
	sameSystem := c.system == other.system && c.simulated == other.simulated
	if !sameSystem || c.overrides(other) || other.overrides(c) {
		return false
	}
	return fmt.Sprint(c.settings) != fmt.Sprint(other.settings)
}

// overrides reports whether this run's command line may hide a setting that the other run has from its file.
func (c Config) overrides(other Config) bool {
	for flag, otherBefore := range other.before {
		before, isFromFile := c.before[flag]
		if isFromFile && !slices.Equal(before, otherBefore) {
			return true
		}
		if !isFromFile && slices.Contains(c.given, flag) {
			return true
		}
	}
	return false
}
