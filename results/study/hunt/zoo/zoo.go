// Package zoo has known bugs of etcd: how each is provoked from outside, by which check it shows, and
// how often that has worked. Each is a file in bugs/, named after its issue at etcd-io/etcd, if it has one.
package zoo

import (
	"bytes"
	"cmp"
	"embed"
	"fmt"
	"maps"
	"math"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

//go:embed bugs/*.yaml
var files embed.FS

// A Bug is a known bug, and a run that provokes it.
type Bug struct {
	Issue string `yaml:"-"`      // its number at etcd-io/etcd, or a name
	Where string `yaml:"report"` // the address of its report, where it has no number
	Title string `yaml:"title"`
	Cause string `yaml:"cause"` // a paragraph: what goes wrong, and what provokes it
	// Fixed is the first version whose changelog names the mend, "v3.5.3"; "" where none does.
	Fixed string `yaml:"fixed"`
	// Affected and Mended are systems with exact versions, "etcd@v3.5.2", between which the mend lies; "etcd"
	// is the one built into reckon. Mended, the control, is not always the first version with the mend. It is
	// "" for a bug that is open.
	Affected string `yaml:"affected"`
	Mended   string `yaml:"mended"`
	// Run is topology, workload and fault; Flags are those of the run.
	Run   string            `yaml:"run"`
	Flags map[string]values `yaml:"flags"`
	// Check names the check that must find it. For a bug that shows as an outage, Threshold is the
	// limit that the run misses in its place ([measure.ParseThreshold]).
	Check     string `yaml:"check"`
	Threshold string `yaml:"threshold"`
	// Control is that of a bug that is open: a version from before it, "etcd@v3.5.21", or else the fault of the
	// same run without what provokes it.
	Control string `yaml:"control"`
	// Symptom, if set, identifies other runs that may show the bug.
	Symptom *Symptom `yaml:"symptom"`
	// Detected is in how many runs of the affected version the bug was found. Clear is how many runs of the
	// control there were: it was found in none of them.
	Detected Tally `yaml:"detected"`
	Clear    int   `yaml:"clear"`
}

// A Tally is how many of so many runs showed a bug.
type Tally struct {
	Found int `yaml:"found"`
	Runs  int `yaml:"runs"`
}

// values are those of a flag: one, or a list for a flag that may be repeated.
type values []string

// UnmarshalYAML takes a scalar as it is written, or a list of them.
func (v *values) UnmarshalYAML(n *yaml.Node) error {
	if n.Kind == yaml.ScalarNode {
		*v = values{n.Value}
		return nil
	}
	return n.Decode((*[]string)(v))
}

// All returns the bugs in order of their issues. The files are part of the program, so a wrong one is
// found by its tests, and panics.
func All() (all []Bug) {
	entries, err := files.ReadDir("bugs")
	if err != nil {
		panic(err)
	}
	for _, e := range entries {
		text, err := files.ReadFile(path.Join("bugs", e.Name()))
		if err != nil {
			panic(err)
		}
		d := yaml.NewDecoder(bytes.NewReader(text))
		d.KnownFields(true)
		b := Bug{Issue: strings.TrimSuffix(e.Name(), ".yaml")}
		if err := d.Decode(&b); err != nil {
			panic(fmt.Sprintf("%s: %v", e.Name(), err))
		}
		all = append(all, b)
	}
	slices.SortFunc(all, func(a, b Bug) int { return cmp.Or(cmp.Compare(a.number(), b.number()), cmp.Compare(a.Issue, b.Issue)) })
	return all
}

// number returns that of the issue; names come after all numbers.
func (b Bug) number() int {
	if n, err := strconv.Atoi(b.Issue); err == nil {
		return n
	}
	return math.MaxInt
}

// Find returns the bug of the issue.
func Find(issue string) (Bug, error) {
	var known []string
	for _, b := range All() {
		if b.Issue == strings.TrimPrefix(issue, "#") {
			return b, nil
		}
		known = append(known, b.Issue)
	}
	return Bug{}, flags.Suggest("bug", issue, known)
}

// Link returns the address of the report.
func (b Bug) Link() string { return cmp.Or(b.Where, "https://github.com/etcd-io/etcd/issues/"+b.Issue) }

// FixedIn returns the first version with the mend, as etcd's changelog has it.
func (b Bug) FixedIn() string {
	switch {
	case b.Fixed != "":
		return b.Fixed
	case b.Mended == "":
		return "open"
	}
	return "not in the changelog"
}

// Args returns the arguments of a run that provokes the bug in the system: "etcd@v3.5.2".
func (b Bug) Args(system string) plan.Args {
	w := strings.Fields(b.Run)
	return plan.Args{System: system, Topology: w[0], Workload: w[1], Fault: w[2]}
}

// Controlled returns the arguments of the run that must not show the bug: that of the mended version, or
// of an open bug its control.
func (b Bug) Controlled() plan.Args {
	if b.Mended != "" {
		return b.Args(b.Mended)
	}
	if b.Regressed() {
		return b.Args(b.Control)
	}
	w := b.Args(b.Affected)
	w.Fault = b.Control
	return w
}

// Regressed reports whether the bug is open, and its control an earlier version.
func (b Bug) Regressed() bool { return strings.HasPrefix(b.Control, "etcd@") }

// With returns the bug with the flags that a run of the arguments takes: a control without faults has no timeline.
func (b Bug) With(w plan.Args) Bug {
	if w.Fault == b.Control {
		b.Flags = maps.Clone(b.Flags)
		delete(b.Flags, "faults")
	}
	return b
}

// Arguments returns the flags of the run as reckon takes them on its command line.
func (b Bug) Arguments() (args []string) {
	for name, all := range b.Flags {
		for _, v := range all {
			args = append(args, "--"+name+"="+v)
		}
	}
	slices.Sort(args)
	return args
}

// Given returns the flags of the run as a plan takes them.
func (b Bug) Given() plan.Flags {
	given := plan.Flags{}
	for name, all := range b.Flags {
		given[name] = all
	}
	return given
}

// Later returns the bug with the names that flags of the server have from etcd 3.6 on, where they are no
// experiments any more.
func (b Bug) Later() Bug {
	b.Flags = maps.Clone(b.Flags)
	b.Flags["etcd-flag"] = slices.Clone(b.Flags["etcd-flag"])
	for i, v := range b.Flags["etcd-flag"] {
		b.Flags["etcd-flag"][i] = strings.TrimPrefix(v, "experimental-")
	}
	return b
}

// By names what finds the bug.
func (b Bug) By() string {
	if b.Threshold != "" {
		return b.Threshold
	}
	return "check " + b.Check
}

// Judge returns whether the run shows the bug: Invalid if it does, with the evidence, Valid if it does
// not. It knows nothing of the version that ran.
func (b Bug) Judge(s results.Summary) (v check.Verdict, evidence string) {
	if b.Threshold != "" {
		held := measure.ApplyText(b.Threshold, s, time.Second)
		return held.Verdict, held.Detail
	}
	for _, r := range s.Checks {
		if r.Name == b.Check && !(r.Verdict == check.Valid && s.Verdict == results.StatusInconclusive) {
			return r.Verdict, r.Detail
		}
	}
	return check.Unknown, s.Reason
}
