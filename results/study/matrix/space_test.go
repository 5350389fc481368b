package matrix

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const spaceTop = "system: etcd\ntopology: simple\nworkload: uniform\nfault: [leader, pause target=all]\n"

func TestSpace(t *testing.T) {
	s, err := ParseSpace("f", []byte(spaceTop+`flags: {rate: ["", 5], duration: 9s}
areas: [{name: a, system: gossip, simulated: true, share: 2, most-faults: 1, always: lossy, flags: {duration: 3s}}]`))
	require.NoError(t, err)
	want := []Area{{
		Name: "a", Systems: []string{"gossip"}, Topologies: []string{"simple"}, Workloads: []string{"uniform"},
		Faults: []string{"leader", "pause target=all"}, Always: []string{"lossy"}, Most: 1, Share: 2, Simulated: true,
		Flags: map[string][][]string{"rate": {{""}, {"5"}}, "duration": {{"3s"}}},
	}}
	if d := cmp.Diff(want, s.Areas); d != "" {
		t.Errorf("(-want +got):\n%s", d)
	}
}

var wrongSpaces = map[string]string{
	"system: etcd":                               "f:1: topology is missing",
	spaceTop + "repeats: 2":                      `f:5: search: unknown key "repeats"`,
	spaceTop + "areas: [{share: 2}]":             `f:5: areas: name "": want one of`,
	spaceTop + "areas: [{name: ../a}]":           `f:5: areas: name "../a": want one of`,
	spaceTop + "areas: [{name: a}, {name: a}]":   `f:5: areas: the name "a" is given twice`,
	spaceTop + "areas: [{name: a, share: 0}]":    "f:5: share 0: want a whole number from 1 to 100",
	spaceTop + "areas: [{name: a, fault: all}]":  "f:5: fault: all: a search wants a list",
	spaceTop + "areas: [{name: a, always: x}]":   `f:5: unknown fault "x"`,
	spaceTop + "flags: {faults: leader at=1s}":   "flags: a search draws the timeline itself",
	spaceTop + "known: [{is: x}]":                "f:5: known: want {evidence: REGEXP, is: TEXT}",
	spaceTop + "known: [{evidence: '(', is: x}]": "f:5: evidence: error parsing regexp",
}

func TestWrongSpaces(t *testing.T) {
	for text, want := range wrongSpaces {
		_, err := ParseSpace("f", []byte(text))
		assert.ErrorContains(t, err, want, text)
	}
}

func FuzzParseSpace(f *testing.F) {
	for text := range wrongSpaces {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		s, err := ParseSpace("f", text)
		if err != nil {
			return
		}
		for _, a := range s.Areas {
			if len(a.Systems)*len(a.Topologies)*len(a.Workloads)*len(a.Faults) == 0 {
				t.Errorf("nothing can be drawn from %+v", a)
			}
		}
	})
}
