package faults_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// defects were in earlier harnesses with published results; each is caught by tests here.
var defects = []struct {
	what  string
	tests map[string][]string // by file
}{
	{"the variant without pre-vote was started with the same flags as the plain one", map[string][]string{
		"systems/etcd/etcd_test.go": {"TestPreVoteDiffers"},
	}},
	{"intermittent faults injected nothing, or never healed, and the run looked healthy", map[string][]string{
		"reckon/runner/cluster/links_flapping_linux_test.go": {"TestFlappingIsVerified", "TestFlappingUnderLoadIsVerified", "TestFlappingThatNeverHeals"},
	}},
	{"a fault that raised an error was recorded as a normal run", map[string][]string{
		"reckon/runner/nemesis/nemesis_test.go": {"TestInjections"},
		"results/judge/summary/summary_test.go": {"TestSummary"},
	}},
	{"a crashed run exited with status 0", map[string][]string{
		"results/status_test.go":                {"TestStatus"},
		"results/judge/summary/summary_test.go": {"TestSummaryOfNothing"},
		"cmd/reckon/command/main_test.go":       {"TestScripts"},
	}},
	{"operations that were still hanging at the end vanished from the results", map[string][]string{
		"reckon/runner/load/generator_test.go":  {"TestEveryOperationEndsOnce"},
		"results/judge/summary/summary_test.go": {"TestSummary"},
	}},
	{"latency counted failed operations, and started at the send and not when the operation was due", map[string][]string{
		"results/judge/summary/summary_test.go": {"TestSummary"},
		"reckon/runner/load/generator_test.go":  {"TestArrivalsDoNotWaitForAStalledStore"},
	}},
	{"no key, value, revision, fault time, leader, seed or version in the results", map[string][]string{
		"reckon/history/encode_test.go":            {"TestOpLinesRoundTrip"},
		"results/dir_test.go":                      {"TestWhatIsRecordedIsRead"},
		"cmd/reckon/command/registrations_test.go": {"TestCommandLineMakesTheSamePlan"},
	}},
	{"packets were dropped in the sender's OUTPUT chain, so that the sender got an error", map[string][]string{
		"reckon/runner/cluster/links_linux_test.go": {"TestCutWhichTheSenderIsToldOfIsFoundOut"},
	}},
	{"the log of a killed node was truncated by its restart", map[string][]string{
		"results/dir_test.go": {"TestLogIsAppendedTo"},
	}},
	{"netem's default queue of 1000 packets dropped silently", map[string][]string{
		"reckon/link/netem/options_test.go":          {"TestOptions"},
		"reckon/link/shape_test.go":                  {"TestQueueLimit"},
		"reckon/link/userspace/fabric_linux_test.go": {"TestFullQueueOverflows"},
	}},
	{"a blackhole let writes through (etcd#17737)", map[string][]string{
		"reckon/runner/cluster/links_verify_linux_test.go": {"TestFalseInjectionsAreDetected", "TestCutsTooMuch"},
	}},
	{"seeds came from the clock", map[string][]string{
		"workloads/uniform_test.go":    {"TestSameSeedSameLoad"},
		"faults/faults_test.go":        {"TestTranscripts"},
		"reckon/lib/seed/seed_test.go": {"TestStreamsAreTheirOwn"},
	}},
	{"cleaning up killed processes by name, and deleted other people's logs", map[string][]string{
		"reckon/machine/host/private_linux_test.go": {"TestKillOfTheOutermostEndsEverything"},
		"cmd/reckon/e2e/leftovers_test.go":          {"TestKillLeavesNothing"},
		"results/dir_test.go":                       {"TestCreateRefusesAnExistingDirectory"},
	}},
}

func TestDefectsHaveTests(t *testing.T) {
	for _, d := range defects {
		for file, names := range d.tests {
			there := testsIn(t, testenv.Path(file))
			for _, name := range names {
				if !there[name] {
					t.Errorf("%s has no %s, which is to catch this: %s", file, name, d.what)
				}
			}
		}
	}
}

// testsIn returns the names of the tests in the file.
func testsIn(t *testing.T, path string) map[string]bool {
	t.Helper()
	f, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
	require.NoError(t, err)
	names := map[string]bool{}
	for _, d := range f.Decls {
		if fn, ok := d.(*ast.FuncDecl); ok && fn.Recv == nil {
			names[fn.Name.Name] = true
		}
	}
	return names
}
