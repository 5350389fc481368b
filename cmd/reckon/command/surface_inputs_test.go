package command

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv/golden"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results/study/matrix"
)

// inputArgs has the topology and the fault with which the files of each flag are planned.
var inputArgs = map[string]plan.Args{
	"etcd-config":       {Topology: "simple", Fault: "leader"},
	"disk-distribution": {Topology: "simple", Fault: "slow-disk"},
	"link-distribution": {Topology: "simple", Fault: "none"},
	"wan-matrix":        {Topology: "wan", Fault: "none"},
	"fault-trace":       {Topology: "simple", Fault: "shape"},
	"faults":            {Topology: "simple", Fault: "timeline"},
}

// inputPlans has what each input file plans, by its name.
type inputPlans map[string]string

func (i inputPlans) add(name, plan string) { i[name] = plan }

// The files in testdata/surface/inputs give the plans or refusals that inputs.txt lists. Each folder there has the name
// of the flag or command that reads its files. A file that plans another run needs a step in the changelog.
func TestInputFilesKeepTheirPlans(t *testing.T) {
	paths, err := filepath.Glob(filepath.Join(surfaceDir, "inputs", "*", "*"))
	require.NoError(t, err)
	s := inputPlans{}
	for _, path := range paths {
		reader := filepath.Base(filepath.Dir(path))
		name := reader + " " + filepath.Base(path)
		if reader == "matrix" {
			err = s.addMatrixFile(name, path)
		} else {
			err = s.addFlagFile(name, reader, path)
		}
		if err != nil {
			s.add(name, "refused: "+strings.ReplaceAll(err.Error(), filepath.Dir(path)+"/", ""))
		}
	}
	var got []string
	for _, name := range slices.Sorted(maps.Keys(s)) {
		got = append(got, name+"\t"+s[name]+"\n")
	}
	path := filepath.Join(surfaceDir, "inputs.txt")
	if golden.Updating() {
		require.NoError(t, os.WriteFile(path, []byte(strings.Join(got, "")), 0o666))
	}
	recorded, err := os.ReadFile(path)
	require.NoError(t, err)
	for want := range strings.Lines(string(recorded)) {
		if !slices.Contains(got, want) {
			name, plan, _ := strings.Cut(want, "\t")
			t.Errorf("%s: got %s, want %s", name, s[name], plan)
		}
	}
}

// addFlagFile adds the system, the flags, a link and the times of the faults that follow from the flag's file.
func (i inputPlans) addFlagFile(name, flag, path string) error {
	w := inputArgs[flag]
	w.System = "etcd"
	w.Workload = "uniform"
	flags := plan.Flags{flag: {path}}
	if w.Fault == "shape" {
		flags["fault-between"] = []string{"n1,n2"}
	}
	p, err := plan.New(w, flags)
	if err != nil {
		return err
	}
	facts := []string{p.Args.System}
	for _, given := range p.Given {
		if given == "faults" {
			continue // its value has the defaults of all flags of its faults, and faults can gain flags
		}
		for _, value := range p.Flags[given] {
			value, _, _ = strings.Cut(value, "; ") // notes for people follow
			facts = append(facts, fmt.Sprintf("--%s=%q", given, value))
		}
	}
	for path, shape := range p.Links {
		if path.From == "n1" && path.To == "n2" {
			facts = append(facts, fmt.Sprintf("delay=%v±%v", shape.Delay, shape.Jitter))
		}
	}
	for _, injection := range p.Injections {
		facts = append(facts, fmt.Sprintf("%s=%v-%v", injection.Fault, injection.From, injection.To))
	}
	i.add(name, strings.Join(facts, " "))
	return nil
}

// addMatrixFile adds the name and the arguments of each cell, on which resuming depends.
func (i inputPlans) addMatrixFile(name, path string) error {
	f, err := matrix.Read(path)
	if err != nil {
		return err
	}
	cells, err := f.Cells()
	if err != nil {
		return err
	}
	i.add(name, fmt.Sprint(len(cells), " cells"))
	for _, c := range cells {
		i.add(name+": "+c.Name, strings.Join(c.Arguments(), " "))
	}
	return f.Plan(cells)
}
