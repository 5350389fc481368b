package validity

import (
	"fmt"
	"testing"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/worker"
)

// treeWorkers is a workload whose workers generate trees of 10 files, 2 directories and 100 bytes.
type treeWorkers struct {
	fixedLoad
	worker.Launcher
}

var _ worker.TreeSizer = (*treeWorkers)(nil)

func (treeWorkers) Tree(string, int32) (files, dirs, bytes int64) { return 10, 2, 100 }

func TestPassesFollowEachOther(t *testing.T) {
	type (
		pass = history.Pass
		part = history.PassNode
	)
	c1 := []string{"c1"}
	valid := func() *testRun {
		x := newRun()
		x.use(treeWorkers{})
		for i, command := range []string{"generate", "verify"} {
			id := fmt.Sprint("p", i)
			call := float64(12 + 4*i)
			x.Passes = append(x.Passes, pass{
				ID: id, Command: command, Number: 1, Stage: "load", Call: sec(call), Return: sec(call + 2),
				Outcome: history.OK, Starting: c1, Completed: c1, Successful: c1, Counts: &history.PassCounts{},
				Nodes: []part{{Node: "c1", Host: "c1", State: "success", Files: 10, Dirs: 2, Bytes: 100}},
			})
			x.Passes[i].Nodes[0].Completed = sec(call + 1)
			x.add(call, history.NewWorked("c1", history.Started, id))
			x.add(call+1, history.NewWorked("c1", history.Finished, id))
		}
		return x
	}
	// These edit the verify, which lasts from 16 to 18 s.
	ofPass := func(edit func(*pass)) func(*testRun) { return func(x *testRun) { edit(&x.Passes[1]) } }
	ofPart := func(edit func(*part)) func(*testRun) { return ofPass(func(p *pass) { edit(&p.Nodes[0]) }) }
	during := func(stage string, call, returned float64) func(*testRun) {
		return func(x *testRun) {
			p := &x.Passes[1]
			p.Stage = stage
			p.Call = sec(call)
			p.Return = sec(returned)
			p.Nodes[0].Completed = sec(returned)
			x.Events[len(x.Events)-2].At, x.Events[len(x.Events)-1].At = p.Call, p.Call
		}
	}
	fail := ofPass(func(p *pass) {
		p.Outcome = history.Failed
		p.Successful = nil
		p.Nodes[0].State = "failed"
	})
	lateEnd := moving(history.Phase, "done", 200)
	unreported := func(x *testRun) { x.Events = x.Events[:len(x.Events)-1] }
	expectEdits(t, (*validator).checkPasses, valid, []editCase{
		{"no workers", func(x *testRun) {
			x.Workloads = nil
			x.Events = x.Events[:len(x.Events)-2]
		}, "without workers"},
		{"no workers, and no passes", func(x *testRun) {
			x.Workloads = nil
			x.Passes = nil
			x.remove(history.Worked)
		},
			""},
		{"a repeated id", together(fail, removing(history.Worked), ofPass(func(p *pass) { p.ID = "p0" })),
			"two passes"},
		{"the next generate", ofPass(func(p *pass) {
			p.Command = "generate"
			p.Number = 2
		}), ""},
		{"another number", ofPass(func(p *pass) { p.Number = 2 }), "pass 1 was generated last"},
		{"another command", ofPass(func(p *pass) { p.Command = "odd" }), "is odd 1"},
		{"no time", during("load", 16, 16), ""},
		{"a negative time", during("load", 16, 15.99), "took -10ms"},
		{"the longest pass", together(lateEnd, during("load", 16, 121)), ""},
		{"a longer one", together(lateEnd, during("load", 16, 122)), "it may take 1m45s"},
		{"a standstill throughout", ofPass(func(p *pass) { p.Stood = sec(2.02) }), ""},
		{"a longer standstill", ofPass(func(p *pass) { p.Stood = sec(2.03) }), "stalled for 2.03s"},
		{"a negative standstill", ofPass(func(p *pass) { p.Stood = -1 }), "stalled for -1ns"},
		{"negative retries", ofPass(func(p *pass) { p.Retries = -1 }), "-1 retries"},
		{"a slight overlap", during("load", 13.98, 18), ""},
		{"an overlap", during("load", 13.97, 18), "before pass p0 returned"},
		{"while the load drains", during("load", 32.02, 45), ""},
		{"after that", during("load", 32.03, 45), "is of the load"},
		{"after a quick drain", together(moving(history.Phase, "settle", 30), during("load", 31, 33)), ""},
		{"past the run", during("load", 20, 46), "is of the load"},
		{"the earliest final pass", during("final", 31, 33), ""},
		{"an earlier one", during("final", 30.9, 33), "is of the final"},
		{"one during the final reads", during("final", 41, 42), "is of the final"},
		{"another stage", during("probing", 16, 18), "of stage"},
		{"a success with an error", ofPass(func(p *pass) { p.Error = "no" }), "with the error"},
		{"a success with a failure", ofPass(func(p *pass) { p.Failing = c1 }), "with the error|its worker c1 is"},
		{"a failure", fail, ""},
		{"a failure of a successful worker", together(fail, ofPart(func(n *part) { n.State = "success" })),
			"lists it as successful"},
		{"no host", ofPart(func(n *part) { n.Host = "" }), ""},
		{"another host", ofPart(func(n *part) { n.Host = "c2" }), "one on each"},
		{"two parts", ofPass(func(p *pass) { p.Nodes = append(p.Nodes, p.Nodes[0]) }), "one on each"},
		{"no part", ofPass(func(p *pass) { p.Completed = []string{"c1", "c2"} }), "has no part"},
		{"a negative start count", ofPass(func(p *pass) { p.Counts.Starting = -1 }), "-1 started"},
		{"a negative end count", ofPass(func(p *pass) { p.Counts.Completed = -1 }), "-1 completed"},
		{"not started", ofPass(func(p *pass) { p.Starting = nil }), "does not list as started"},
		{"not completed", ofPass(func(p *pass) { p.Completed = nil }), "as completed: false"},
		{"a slightly early start", ofPart(func(n *part) {
			n.Started = sec(15.98)
			n.Completed = sec(15.98)
		}), ""},
		{"an early start", ofPart(func(n *part) { n.Started = sec(15.97) }), "began pass"},
		{"an end before its start", ofPart(func(n *part) { n.Started = sec(17.03) }), "began pass"},
		{"a slightly late end", ofPart(func(n *part) {
			n.Completed = sec(18.02)
			n.Worked = sec(2.02)
		}), ""},
		{"a late end", ofPart(func(n *part) { n.Completed = sec(18.03) }), "began pass"},
		{"a late end of a failure", together(fail, ofPart(func(n *part) { n.Completed = sec(19) })), ""},
		{"too much work", ofPart(func(n *part) { n.Worked = sec(2.03) }), "worked for"},
		{"negative work", ofPart(func(n *part) { n.Worked = -1 }), "worked for"},
		{"a negative count", ofPart(func(n *part) { n.Rechecked = -1 }), "less than nothing"},
		{"a missing directory", ofPart(func(n *part) {
			n.Missing = 5
			n.Corrupted = 1
			n.Extra = 2
			n.More = 4
		}), ""},
		{"too few paths", ofPart(func(n *part) {
			n.Missing = 5
			n.Corrupted = 1
			n.Extra = 2
			n.More = 3
		}), "counted 8"},
		{"too many paths", ofPart(func(n *part) {
			n.Extra = 1
			n.More = 1
			n.Damage = make([]history.Damage, 1)
		}),
			"names 2"},
		{"too few files", ofPart(func(n *part) { n.Files = 9 }), "has 9 files"},
		{"too few bytes", ofPart(func(n *part) { n.Bytes = 9 }), "and 9 bytes"},
		{"a failure with fewer files", together(fail, ofPart(func(n *part) { n.Files = 9 })), ""},
		{"a failure with more files", together(fail, ofPart(func(n *part) { n.Files = 11 })), "has 11 files"},
		{"a failure with more bytes", together(fail, ofPart(func(n *part) { n.Bytes = 101 })), "has 10 files"},
		{"a slightly early report", moving(history.Worked, "c1", 11.98), ""},
		{"an early report", moving(history.Worked, "c1", 11.97), "reports at"},
		{"a report of no pass", adding(20, history.NewWorked("c1", history.Started, "p9")), "not on record"},
		{"a second start", adding(20, history.NewWorked("c1", history.Started, "p1")), "2 times that it began"},
		{"an end without a start", adding(20, history.NewWorked("c2", history.Lost, "p1")), "had not begun"},
		{"no end", unreported, "0 times that it ended"},
		{"a kill before the end",
			together(unreported, adding(17, history.NewVerified(0, history.EndInjected, "c1", ""))),
			""},
		{"a heal before the end", together(unreported, adding(17, history.NewVerified(0, history.EndHealed, "c1", ""))),
			"0 times that it ended"},
	})
}
