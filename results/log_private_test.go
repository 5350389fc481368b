package results

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// runWithLogs returns a run with the plan, the files in its logs, and the events.
func runWithLogs(t *testing.T, f PlanFile, logs map[string]string, events ...history.Event) *Dir {
	t.Helper()
	dir, err := Create(filepath.Join(t.TempDir(), "run"))
	require.NoError(t, err)
	errs := []error{dir.WritePlan(f), dir.MakeDir(LogsDir)}
	for name, text := range logs {
		errs = append(errs, dir.WriteFile(filepath.Join(LogsDir, name), []byte(text)))
	}
	for _, e := range events {
		errs = append(errs, dir.Event(e))
	}
	require.NoError(t, errors.Join(append(errs, dir.Close())...))
	return dir
}

func TestOnlyWithPrivateHasTheLinesOfPrivateLogs(t *testing.T) {
	files := map[string]string{}
	for name := range strings.FieldsSeq("n1 c1 web-c2.private app-c1 app-view kibishii-c1 fault") {
		files[name+".log"] = "a line"
	}
	sources := func(l *Logs) string {
		var all []string
		for line := range l.Lines(LogBeginning, LogEnd) {
			all = append(all, line.Source)
		}
		slices.Sort(all)
		return strings.Join(all, " ")
	}
	for public, f := range map[string]PlanFile{
		"app-c1 app-view c1 fault kibishii-c1 n1": {Args: plan.Args{Workload: "uniform"}},
		"c1 fault n1":                       {Args: plan.Args{Workload: "uniform,app"}},
		"c1 fault kibishii-c1 n1":           {Args: plan.Args{Workload: "app,kibishii"}},
		"app-c1 app-view c1 kibishii-c1 n1": {Observed: &Observed{}},
	} {
		logs := OpenLogs(runWithLogs(t, f, files), nil, false)
		if got, want := sources(logs.WithPrivate()), "app-c1 app-view c1 fault kibishii-c1 n1 web-c2"; got != want {
			t.Errorf("with the private logs: got %s, want %s", got, want)
		}
		if got := sources(logs); got != public {
			t.Errorf("got %s, want %s", got, public)
		}
	}
}

func TestTerminalShowsTheLinesBeforeAFailure(t *testing.T) {
	const instance = "app on c1"
	see := plan.SeeLog("app-c1")
	exit := func(status string) history.Event {
		return apprecord.NewExit(instance, status, see).When(2 * time.Second)
	}
	ready := apprecord.New(apprecord.Ready, instance, "")
	restart := apprecord.New(apprecord.Started, instance, "").When(3 * time.Second)
	probe := apprecord.NewProbe(apprecord.Probed, instance, apprecord.Probe{}, "503; "+see)
	for name, tc := range map[string]struct {
		events []history.Event
		want   string
	}{
		"a failed start":      {[]history.Event{history.NewInconclusive(see)}, strings.Repeat("b", 8) + "cd"},
		"a restart":           {[]history.Event{ready, exit("exit status 1"), restart}, strings.Repeat("b", 9) + "c"},
		"an exit with 0":      {[]history.Event{ready, exit("exit status 0")}, strings.Repeat("b", 8) + "cd"},
		"a job":               {[]history.Event{exit("exit status 0")}, ""},
		"a start that worked": {[]history.Event{exit("exit status 1"), restart, ready.When(4 * time.Second)}, ""},
		"one failed probe":    {[]history.Event{ready, probe}, ""},
	} {
		dir := runWithLogs(t, PlanFile{Args: plan.Args{Workload: "app"}}, map[string]string{
			"app-c1.private.log":   "a\n" + strings.Repeat("b\n", 9) + "c\nd\n",
			"app-c1.private.times": "0 1000000000\n22 2990000000\n",
		}, tc.events...)
		var out strings.Builder
		printed := PrintFailedOutput(&out, dir.Path())
		got := strings.TrimSpace(strings.Join(strings.Split(out.String(), "\n  | ")[1:], ""))
		assert.Equal(t, tc.want, got, name)
		assert.Equal(t, tc.want != "", printed, name)
	}
}

func TestOutputOfAStoreLosesInheritedSecrets(t *testing.T) {
	const secret = "made-up-4712"
	t.Setenv("DATABASE_URL", "postgres://me:"+secret+"@db")
	for flag, wantHidden := range map[string]bool{"client-cmd": true, "program": true, "app": false} {
		dir, err := Create(filepath.Join(t.TempDir(), "run"))
		require.NoError(t, err)
		planErr := dir.WritePlan(PlanFile{Flags: plan.Flags{flag: {"{}"}}})
		log, err := dir.Log("c1")
		require.NoError(t, errors.Join(planErr, err))
		_, err = io.WriteString(log, secret)
		op := history.Op{Kind: history.Read, Outcome: history.Failed, Error: secret}
		err = errors.Join(err, dir.Ops(op.AppendJSON(nil)), dir.Event(history.NewInconclusive(secret)))
		require.NoError(t, errors.Join(err, log.Close(), dir.Close()))
		for _, name := range []string{"logs/c1.log", OpsFile, EventsFile} {
			text, err := os.ReadFile(dir.Path(name))
			got := !strings.Contains(string(text), secret)
			assert.Equal(t, wantHidden, got, "with --%s, %s hides it", flag, name)
			assert.NoError(t, err, "with --%s, %s hides it", flag, name)
		}
	}
}
