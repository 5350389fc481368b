package validity

import (
	"errors"
	"testing"

	"github.com/reckon-bench/reckon/reckon/history"
)

func TestLeadersAndPresenceAreConsistent(t *testing.T) {
	valid := func() *testRun {
		x := killedRun()
		for _, node := range x.Setting.Nodes {
			x.add(5, history.NewUp(node))
		}
		x.add(5, history.NewLeads("n1", 2))
		return x
	}
	leads := func(at float64, node string, term uint64) func(*testRun) {
		return adding(at, history.NewLeads(node, term))
	}
	up := func(at float64, node string) func(*testRun) { return adding(at, history.NewUp(node)) }
	down := func(at float64, node string) func(*testRun) {
		return adding(at, history.NewDown(node, errors.New("no")))
	}
	exit := func(at float64) func(*testRun) { return adding(at, history.NewExited("n3", errors.New("no"))) }
	leaderless := func(x *testRun) { x.Setting.Leaderless = true }
	expectEdits(t, (*validator).checkLeaders, valid, []editCase{
		{"up twice", up(20, "n3"), "twice in a row"},
		{"up twice in a simulation", together(simulate, up(20, "n3")), "twice in a row"},
		{"down twice", together(down(20, "n3"), down(21, "n3"), up(22, "n3")), "twice in a row"},
		{"down twice in a simulation", together(simulate, down(20, "n3"), down(21, "n3"), up(22, "n3")), ""},
		{"down around an exit", together(down(19, "n3"), exit(20), down(21, "n3"), up(22, "n3")), ""},
		{"up late", moving(history.Up, "n3", 6), "n3 was not seen to answer"},
		{"up late in a simulation", together(simulate, moving(history.Up, "n3", 6)), ""},
		{"a late leader", moving(history.Leads, "n1", 6), "no node was seen to lead"},
		{"no leader needed", together(leaderless, removing(history.Leads)), ""},
		{"the planned leader", func(x *testRun) { x.Options.Leader = "n1" }, ""},
		{"another leader", func(x *testRun) { x.Options.Leader = "n3" }, "the plan has n3 lead"},
		{"the same term again", leads(20, "n1", 2), "which did before"},
		{"the same term after a pause", together(leads(19, "", 0), leads(20, "n1", 2)), ""},
		{"a term without a leader", together(leads(19, "", 3), leads(20, "n1", 4)), `"" leads term 3`},
		{"a leader without a term", leads(20, "n1", 0), "leads term 0"},
		{"two leaders", together(leads(19, "n3", 2), leads(20, "n1", 3)), "n1 and n3 both led term 2"},
		{"an older term", together(leads(19, "n3", 4), leads(20, "n1", 3)), "after n3 had led term 4"},
		{"an older term of a stand-in", together(leaderless, leads(19, "n3", 4), leads(20, "n1", 3)), ""},
		{"a deposed leader", together(leads(19, "n3", 4), leads(20, "n1", 2)), ""},
		{"a term reused by a rebuild",
			together(adding(19, history.NewSalvaged("n3", 2)), leads(19, "n3", 2), leads(20, "n1", 3)), ""},
		{"a rebuild before the term",
			together(adding(5, history.NewSalvaged("n3", 2)), leads(19, "n3", 2), leads(20, "n1", 3)),
			"both led"},
		{"a killed leader", together(leads(11, "n2", 3), leads(12.5, "n1", 4)), ""},
		{"a killed leader that stays", together(leads(11, "n2", 3), leads(12.6, "n1", 4)), "killed by fault 1"},
		{"a leader that is back at once",
			together(leads(11, "n2", 3), leads(20, "n1", 4), moving(history.Released, "n2", 12.5)), ""},
		{"slow polls of a simulation", together(simulate, leads(11, "n2", 3), leads(12.6, "n1", 4),
			func(x *testRun) { x.Options.FailureTimeout = sec(12) }), ""},
		{"a dead member answers", together(down(12.5, "n2"), up(13.4, "n2")), "while fault 1 held it dead"},
		{"it answers around its release", together(down(12.5, "n2"), up(13.5, "n2")), ""},
		{"it answers at its kill", together(down(11, "n2"), up(12, "n2")), ""},
		{"it answers long after another is released", together(down(12.5, "n2"), up(13, "n2"),
			adding(12.25, history.NewReleased(0, "n3", history.Dead))), "held it dead"},
		{"it is never released", together(down(12.5, "n2"), up(13, "n2"), removing(history.Released)), ""},
		{"quick polls of a simulation", together(simulate, leads(11, "n2", 3), leads(12.6, "n1", 4)),
			"killed by fault 1"},
		{"a leader for two timeouts", leads(37, "n1", 3), ""},
		{"a leader for less", leads(37.5, "n1", 3), "settled under n1"},
		{"another leader in the end", leads(20, "n3", 3), `"n3" had led since`},
		{"an election after settling", leads(41, "n3", 3), ""},
		{"an election before the phase ends", leads(39.5, "n3", 3), ""},
		{"settled as the phase ends", moving(history.Settled, "n1", 40), ""},
		{"settled later", moving(history.Settled, "n1", 41), "settling ended at 30.000 s"},
		{"a node serves and misses its status polls", down(39, "n3"), ""},
		{"unsettled in time", adding(39, history.NewUnsettled(sec(10), "")), ""},
		{"unsettled too soon", adding(39, history.NewUnsettled(sec(9), "")), "had 9s to settle"},
	})
}

// n2 is released at 14 s, and answers a client at 15 s. Every member answers a read and a write while it settles.
func TestServingProbesSupportTheEvents(t *testing.T) {
	valid := func() *testRun {
		x := killedRun()
		x.add(15, history.NewServed(0, "n2", sec(1)))
		for _, node := range x.Setting.Nodes {
			probe := history.Op{Stage: history.Probing, Key: history.ServingKey, Via: node, Outcome: history.OK}
			write := probe
			write.Kind = history.Write
			write.Value = "v"
			write.Revision = 2
			write.Call = sec(32)
			write.Return = sec(33)
			probe.Return = sec(30)
			x.Ops = append(x.Ops, write, probe)
		}
		x.Ops = append(x.Ops, history.Op{Via: "n2", Outcome: history.OK, Return: sec(15)})
		x.Changes = []history.Change{{Key: history.ServingKey, Value: "v", Revision: 2}}
		return x
	}
	op := func(i int, edit func(*history.Op)) func(*testRun) { return func(x *testRun) { edit(&x.Ops[i]) } }
	unlogged := op(0, func(o *history.Op) { o.Revision = 3 })
	expectEdits(t, (*validator).checkServing, valid, []editCase{
		{"the load uses the reserved key", op(6, func(o *history.Op) { o.Key = history.ServingKey }), "and no probe"},
		{"a probe of another key", op(1, func(o *history.Op) { o.Key = "k" }), "asks whether"},
		{"an unlogged write", unlogged, "not in the store's account"},
		{"another value", op(0, func(o *history.Op) { o.Value = "w" }), "not in the store's account"},
		{"no change log", func(x *testRun) { x.Changes = nil }, ""},
		{"no settling", together(unlogged, removing(history.Settled), removing(history.Served)), ""},
		{"an early write", op(0, func(o *history.Op) { o.Call = sec(31) }), "before the cluster was to settle"},
		{"a failed write", op(0, func(o *history.Op) {
			o.Outcome = history.Failed
			o.Revision = 0
		}),
			"n1 is recorded as serving"},
		{"an early read", op(1, func(o *history.Op) { o.Return = sec(29) }), "n1 is recorded as serving"},
		{"too few members", setting(history.Settled, "n1", "members", 2), "2 members"},
		{"no return", removing(history.Served), "fault 1 released n2"},
		{"an older record", func(x *testRun) { x.remove(history.Served); x.Ops = x.Ops[6:]; x.Ops[0].Return = sec(31) },
			""},
		{"a release of no member", adding(14, history.NewReleased(0, "c1", history.Dead)), ""},
		{"two returns", adding(15, history.NewServed(0, "n2", sec(1))), "2 times as serving again after fault 1"},
		{"no answer", op(6, func(o *history.Op) { o.Via = "n1" }), "no client was answered"},
		{"an answer of another stage", op(6, func(o *history.Op) { o.Stage = history.Final }),
			"no client was answered"},
		{"no heal", removing(history.Healed), "after fault 1, which was not healed"},
		{"a similar delay", setting(history.Served, "n2", "after_s", 1.005), ""},
		{"another delay", setting(history.Served, "n2", "after_s", 1.02), "after fault 1 was healed"},
	})
}
