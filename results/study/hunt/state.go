package hunt

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/reckon-bench/reckon/results"
)

// stateVersion is that of the state's file.
const stateVersion = 1

// A State is what a search has tried, and what came of it.
type State struct {
	Version  int                   `yaml:"search"`
	Runs     uint64                `yaml:"begun"` // also those that were interrupted, and count nowhere else
	Clock    time.Duration         `yaml:"clock"` // for how long at least one real run was under way
	Failures []*Failure            `yaml:"failures"`
	Areas    map[string]*AreaState `yaml:"areas"`
	Seen     string                `yaml:"seen"` // CRC-32 of each trait, in base 64

	seen  map[uint32]bool
	until time.Time // the end of the latest real run of this process
}

// An AreaState is the part of a State that is of one area.
type AreaState struct {
	Tally     `yaml:",inline"`
	Simulated bool             `yaml:"simulated,omitempty"`
	Time      time.Duration    `yaml:"time"`  // of its runs, added up
	New       int              `yaml:"new"`   // traits that they showed first
	Yield     float64          `yaml:"yield"` // the share of recent runs that showed one
	Faults    map[string]Tally `yaml:"faults,flow"`
	Leads     []Lead           `yaml:"leads"`
}

// A Tally counts runs. Those that are neither valid nor invalid say nothing about the store.
type Tally struct {
	Runs    int `yaml:"runs"`
	Valid   int `yaml:"valid"`
	Invalid int `yaml:"invalid,omitempty"`
}

func (t *Tally) count(verdict results.Status) {
	t.Runs++
	switch verdict {
	case results.StatusValid:
		t.Valid++
	case results.StatusInvalid:
		t.Invalid++
	}
}

// A Lead is a run that showed something new.
type Lead struct {
	Try    `yaml:",inline"`
	New    int    `yaml:"new"`
	Such   string `yaml:"such as"`
	Varied int    `yaml:"varied"`
}

// A Failure is the invalid runs of an area whose evidence is alike.
type Failure struct {
	Area     string   `yaml:"area"`
	Times    int      `yaml:"times"`
	Runs     []uint64 `yaml:"runs,flow"` // the first KeptRuns
	Evidence string   `yaml:"evidence"`  // "CHECK: what it found", in the first
	Command  string   `yaml:"command"`   // of the first
}

func (s *State) area(name string) *AreaState {
	if s.Areas[name] == nil {
		s.Areas[name] = &AreaState{Yield: 1}
	}
	a := s.Areas[name]
	if a.Faults == nil {
		a.Faults = map[string]Tally{}
	}
	return a
}

// Parse reads what Text returned. An empty text is the state of a search that has not begun.
func Parse(text []byte) (*State, error) {
	s := &State{}
	if len(text) == 0 {
		s.Version = stateVersion
	} else if err := yaml.Unmarshal(text, s); err != nil {
		return nil, fmt.Errorf("not the state of a search: %s", strings.Join(strings.Fields(err.Error()), " "))
	}
	sums, err := base64.StdEncoding.DecodeString(s.Seen)
	switch {
	case s.Version > stateVersion:
		return nil, fmt.Errorf("has format %d, and this reckon reads %d", s.Version, stateVersion)
	case s.Version < 1 || err != nil || len(sums)%4 != 0 || slices.Contains(s.Failures, nil) || !s.sound():
		return nil, errors.New("not the state of a search")
	}
	s.seen = map[uint32]bool{}
	for sum := range slices.Chunk(sums, 4) {
		s.seen[binary.BigEndian.Uint32(sum)] = true
	}
	if s.Areas == nil {
		s.Areas = map[string]*AreaState{}
	}
	return s, nil
}

// sound reports whether the numbers can be those of runs.
func (s *State) sound() bool {
	wrong := func(t Tally) bool { return t.Valid < 0 || t.Invalid < 0 || t.Valid+t.Invalid > t.Runs }
	for _, a := range s.Areas {
		if a == nil || wrong(a.Tally) || slices.ContainsFunc(slices.Collect(maps.Values(a.Faults)), wrong) || !(a.Yield >= 0 && a.Yield <= 1) {
			return false
		}
	}
	return true
}

// Text returns the state as its file has it.
func (s *State) Text() []byte {
	var sums []byte
	for _, sum := range slices.Sorted(maps.Keys(s.seen)) {
		sums = binary.BigEndian.AppendUint32(sums, sum)
	}
	s.Seen = ""
	for line := range slices.Chunk(sums, 87) {
		s.Seen += base64.StdEncoding.EncodeToString(line) + "\n"
	}
	b := bytes.NewBufferString("# Written by reckon search, which continues from here.\n")
	e := yaml.NewEncoder(b)
	e.SetIndent(1)
	if err := errors.Join(e.Encode(s), e.Close()); err != nil {
		panic(err) // of numbers and strings
	}
	return b.Bytes()
}
