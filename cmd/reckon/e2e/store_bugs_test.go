package e2e_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/study/series"
)

// A storeBug is a bug in testdata/planted, or a correct change there that serves as a control.
type storeBug struct {
	name string
	// always is true if the bug leaves a proof whenever it acts. Others may act without changing an answer.
	always bool
	// rare is true if the bug may fail to act, or to change an answer, in all runs.
	rare bool
	// correct is true if the change is no bug, so that every run must be valid.
	correct bool
	// provenBy is a command whose run must be invalid.
	provenBy string
	// commands replaces ordinaryRuns.
	commands []string
	// cell is the name of a cell of examples/branch.yaml, or its fault if it has no name. The bug must act there, and
	// the cell must be invalid. It replaces ordinaryRuns too.
	cell string
	// suspicion is set if the bug leaves no proof, so that its cell must be unknown. It is a pattern of the reason.
	suspicion string
}

// noBug is the control.
const noBug = "none"

var storeBugs = []storeBug{
	{name: noBug, correct: true},
	{name: "reads-locally"},
	{name: "sometimes-reads-locally"},
	{name: "reads-before-applying", rare: true},
	{name: "trusts-its-lease"}, // a correct design, unless the leader is paused
	{name: "commits-with-a-minority", provenBy: leaderCutOff},
	{name: "acknowledges-early"},
	{name: "skips-puts", always: true},
	{name: "rarely-skips-puts", always: true, rare: true},

	// Jepsen found these kinds in Redis-Raft.
	{name: "refuses-a-write-it-applied"}, // it may refuse only a probe, which no check follows
	{name: "applies-a-write-twice"},      // or repeat one
	{name: "empty-after-restart", always: true},
	{name: "loses-data-on-failover", always: true},

	// Only the workers and the collection of the history meet these.
	{name: "restart-undeletes-keys", commands: []string{mainJob}, always: true},
	{name: "range-omits-its-last-key", commands: []string{mainJob}, always: true},
	{name: "new-leader-ends-leases", commands: []string{mainJob}, always: true},
	{name: "watch-repeats-a-revision", commands: []string{mainJob, longHistory}, always: true},
	{name: "watch-omits-the-newest-revision", commands: []string{mainJob}},

	// Only the faults and flags of examples/branch.yaml bring these out, except the first.
	{name: "create-revision-always-matches", cell: "leader", commands: []string{mainJob}, always: true},
	{name: "watch-stalls-after-election", cell: "leader", suspicion: `n\d served, but its watch`},
	{name: "reads-locally-after-timeout", cell: "partial-partition"},
	{name: "watch-reports-progress-early", cell: "partial-partition"},
	{name: "watch-misses-a-snapshot", cell: "partial-partition"},
	{name: "watch-skips-a-compaction", cell: "partial-partition"},
	{name: "compaction-drops-a-deletion", cell: "compacted-deletion"}, // etcd's issue 18089
	{name: "snapshot-is-not-renamed", cell: "restarts"},
	{name: "snapshot-precedes-commit", cell: "rare-commits"},
	{name: "watch-rewinds-after-snapshot", cell: "uncompacted"}, // etcd's issue 15271
	{name: "revokes-silently-after-snapshot", cell: "uncompacted"},
	{name: "watch-ends-with-its-first-batch", cell: "uncompacted"},
	{name: "defragmentation-drops-deletions", cell: "from-the-log"},
	{name: "slow-watcher-loses-events", cell: "slow-watchers"},
	{name: "watch-skips-the-current-revision", cell: "compacted-deletion"},

	// These need a backup, a clean stop, a change of members or a large database.
	{name: "backup-has-zeroed-pages", cell: "backup", commands: []string{restoreRun}, provenBy: restoreRun},
	{name: "backup-precedes-commit", cell: "backup"},
	{name: "backup-changes-values", cell: "backup"},
	{name: "clean-stop-loses-its-index", cell: "clean-stops"},
	{name: "promotion-is-not-saved", cell: "learner"},
	{name: "new-member-lists-the-old-one", cell: "new-member"},
	{name: "removal-is-not-saved", cell: "new-member", suspicion: `The store kept refusing .*Peer URLs already exists`},
	{name: "start-skips-a-revision", cell: "long-history"},

	// These leave a node stuck, while the others serve.
	{name: "stops-applying-after-a-cut", cell: "partial-partition"},
	{name: "never-sends-snapshots", cell: "partial-partition"},
	{name: "drops-forwarded-writes", cell: "partial-partition"},
	{name: "renews-at-the-former-leader", cell: "leader", suspicion: `n\d acknowledged writes, but failed`},
	// On a heavily overloaded machine, this bug may not act in its cell. The cause is not known.
	{name: "resends-entries-for-ever", cell: "from-the-log", commands: []string{lossyCut}, provenBy: lossyCut},

	// No other workload shows that the cluster served while the leases should have ended.
	{name: "leases-never-expire", commands: []string{leasesAlone}, provenBy: leasesAlone},

	// Lossy links do not excuse a node that stands still.
	{name: "deadlocks", commands: []string{lossyLinks + "1", lossyLinks + "2", lossyLinks + "10"}, always: true},

	{name: "answers-in-batches", commands: []string{mainJob}, correct: true},
	{name: "applies-slowly", commands: []string{mainJob}, correct: true},
	{name: "rewords-errors", commands: []string{mainJob}, correct: true},
	{name: "fails-fast", commands: []string{mainJob}, correct: true},
	{name: "starts-slowly", commands: []string{mainJob}, correct: true},
}

const (
	mainJob = "simple uniform,kibishii leader --number-clients 2 --rate 50"
	// leaderCutOff has a client that stays with a leader which no longer reaches its majority.
	leaderCutOff = "simple uniform one-way --balance pinned --number-clients 3 --rate 50"
	// longHistory has more revisions than one watch collects.
	longHistory = "simple uniform leader --rate 200"
	restoreRun  = "simple uniform restore-snapshot --rate 50"
	leasesAlone = "simple lease none --lease-ttl 2s"
	lossyLinks  = "simple uniform none --leader n1 --max-key 20 --rate 50 --link-loss "
	// lossyCut has a follower that must catch up over a lossy link, where a backlog can excuse it.
	lossyCut = "simple uniform partial-partition --link-loss 2 --fault-at 1s --fault-for 9s --settle-timeout 20s"
)

// ordinaryRuns are commands under the main faults, without the system.
var ordinaryRuns = []string{
	"wan uniform none --balance pinned --rate 100",
	"wan uniform leader --rate 50",
	mainJob,
	leaderCutOff,
	"simple uniform intermittent-full --number-clients 2 --rate 50",
	"simple uniform pause --number-clients 2 --rate 50",
}

// TestStoreBugs runs each ordinary command on etcd with each bug. No run may end inconclusive, because reckon would
// then blame itself and repeat it. Each bug that is not rare must be noticed in some run, and a correct change in
// none. The test logs the table of docs/studies/evidence.md.
func TestStoreBugs(t *testing.T) {
	testenv.NeedExhaustive(t, "test-store-bugs")
	needHosts(t)
	server := plantedEtcd(t)
	var rows sync.Map
	t.Cleanup(func() {
		table := "\n| bug | acted in | invalid | unknown | valid | inconclusive |"
		for _, b := range storeBugs {
			if row, ran := rows.Load(b.name); ran {
				table += fmt.Sprint("\n", row)
			}
		}
		t.Log(table)
	})
	for _, b := range storeBugs {
		t.Run(b.name, func(t *testing.T) {
			t.Parallel()
			rows.Store(b.name, b.runAll(t, server))
		})
	}
	for name, changes := range branchControls {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			checkBranchIsValid(t, server, changes)
		})
	}
}

// runAll makes the ordinary runs with the bug, and returns its row of the table.
func (b storeBug) runAll(t *testing.T, server string) (row string) {
	counts := map[results.Status]int{}
	counted := 0
	commands := b.commands
	if b.cell != "" {
		counts[b.runCell(t, server)]++
		counted++
	} else if commands == nil {
		commands = ordinaryRuns
	}
	for _, command := range commands {
		args := strings.Fields(command + " --duration=12s --seed=1")
		s, acted := b.run(t, append([]string{"etcd@" + server}, args...))
		t.Logf("%s (acted: %v)\n%s", command, acted, s.Answer)
		switch {
		case s.Verdict == results.StatusInconclusive:
			t.Errorf("%s: got %s, want a verdict on the store: %q", command, s.Verdict.Label(), s.Inconclusive)
		case (b.correct || !acted) && s.Verdict != results.StatusValid:
			t.Errorf("%s: no bug acted: got %s, want valid", command, s.Verdict)
		case ((acted && b.always) || command == b.provenBy) && s.Verdict != results.StatusInvalid:
			t.Errorf("%s: the bug acted: got %s, want invalid", command, s.Verdict)
		}
		if acted || b.name == noBug {
			counts[s.Verdict]++
			counted++
		}
	}
	invalid := counts[results.StatusInvalid]
	unknown := counts[results.StatusUnknown]
	if !b.correct && !b.rare {
		assert.NotZero(t, invalid+unknown, "the bug acted in %d runs, and none noticed it", counted)
	}
	return fmt.Sprintf("| %s | %d | %d | %d | %d | %d |",
		b.name, counted, invalid, unknown, counts[results.StatusValid], counts[results.StatusInconclusive])
}

// run makes one run, which is repeated only if the machine was too busy. It reports whether the bug acted in it.
func (b storeBug) run(t *testing.T, args []string) (s results.Summary, acted bool) {
	dir := filepath.Join(t.TempDir(), "run")
	var out []byte
	var notesDir string
	resultstest.Real(t.Logf, dir, func() int {
		notesDir = t.TempDir()
		cmd := exec.Command(commandLink(t), append(args, "--result-location", dir)...)
		cmd.Env = plantedEnvironment(notesDir, b.name)
		out, _ = cmd.CombinedOutput() // the summary has the result
		return cmd.ProcessState.ExitCode()
	})
	s, err := series.Summary(dir)
	require.NoError(t, err, "%s: %v\n%s", args, err, out)
	notes, _ := os.ReadFile(filepath.Join(notesDir, "notes")) // missing if the bug never acted
	return s, len(notes) > 0
}
