package matrix

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestMistakesInAFile(t *testing.T) {
	const rest = "topology: simple\nworkload: uniform\nfault: none\n"
	const one, two = "system: memory\n" + rest, "system: [memory, etcd]\n" + rest
	for _, c := range []struct{ text, pattern string }{
		{"# nothing", `m.yaml: the file is empty; it needs system, topology, workload, fault`},
		{one + "flags:\n  durration: 1s",
			`m.yaml:6: flags: unknown key "durration", did you mean "duration"\? \(reckon list --all names every flag\)$`},
		{one + "flags: {seed: [1, 2]}", `m.yaml:5: flags: each cell.s seed is derived from the file.s own key, seed`},
		{"system: memory\ntopology: simple\nworkload: uniform",
			`m.yaml:1: matrix: fault is missing; a matrix needs system, topology, workload, fault`},
		{"system: memory\ntopology: simple\ntopology: simple", `m.yaml:3: matrix: key "topology" is given twice`},
		{"system: [memory, memory]\ntopology: simple\nworkload: uniform\nfault: none",
			`m.yaml:1: system: "memory" is given twice`},
		{"system: [memory\ntopology: simple", `m.yaml: line [0-9]+`},
		{two + "exclude:\n  - system: etdc",
			`m.yaml:6: exclude: in this file: unknown value of system "etdc", did you mean "etcd"\?; known: memory, etcd`},
		{two + "exclude:\n  - {system: memory}\n  - {system: memory, fault: leader}\n" +
			"include: [{system: etcd, fault: leader}]",
			`m.yaml:7: exclude: no cell matches system=memory fault=leader`},
		{two + "exclude: [{rate: 5}]",
			`m.yaml:5: exclude: this file sets no rate; it sets system, topology, workload, fault`},
		{one + "expect: {fail: []}", `m.yaml:5: expect: unknown key "fail"`},
		{one + "repeats: many", `m.yaml:5: repeats many: want a whole number from 1 to 10000`},
		{one + "include:\n  - {system: memory}",
			`m.yaml:6: include: the matrix already has the cell memory simple uniform none #1`},
	} {
		f, err := Parse("m.yaml", []byte(c.text))
		if err == nil {
			_, err = f.Cells()
		}
		if assert.Error(t, err, "%q: want one line with %s", c.text, c.pattern) {
			assert.NotContains(t, err.Error(), "\n", "%q: want one line with %s", c.text, c.pattern)
			assert.Regexp(t, c.pattern, err.Error(), "%q: want one line with %s", c.text, c.pattern)
		}
	}
}
