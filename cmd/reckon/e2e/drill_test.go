package e2e_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/cli/clitest"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
)

// builder returns a function that builds a program of testdata into binDir, once.
func builder(dir, name string) func() ([]byte, error) {
	return sync.OnceValues(func() ([]byte, error) {
		build := exec.Command("go", "build", "-buildvcs=false", "-o", filepath.Join(binDir, name), "./testdata/"+dir)
		build.Env = append(os.Environ(), "CGO_ENABLED=0")
		return build.CombinedOutput()
	})
}

var buildService, buildServices = builder("service", "drilled"), builder("services", "svc")

// needServices returns the beginning of the command that runs testdata/services.
func needServices(t *testing.T) string {
	t.Helper()
	needHosts(t)
	out, err := buildServices()
	require.NoError(t, err, "%s", out)
	return "svc -etcd {endpoints} "
}

func needService(t *testing.T) {
	t.Helper()
	needHosts(t)
	out, err := buildService()
	require.NoError(t, err, "%s", out)
}

// serviceFlags returns the flags that run testdata/service with the arguments.
func serviceFlags(t *testing.T, args string) []string {
	t.Helper()
	needService(t)
	return []string{
		"--app", "drilled " + args, "--app-leader", "http://localhost:8080/leader", "--app-probe-interval", "250ms",
		"--app-setup", patientEtcdctl + "put cfg/mode fast",
	}
}

// wantDrill runs a drill, and expects the exit status, and each pattern in its output. It returns its directory.
func wantDrill(t *testing.T, flags []string, status int, patterns ...string) (dir string) {
	t.Helper()
	dir = filepath.Join(t.TempDir(), "drill")
	wantOutput(t, append([]string{"drill", "--result-location", dir}, flags...), status, patterns...)
	return dir
}

func wantOutput(t *testing.T, args []string, status int, patterns ...string) {
	t.Helper()
	run := exec.Command(commandLink(t), args...)
	out, _ := run.CombinedOutput() // the status is checked
	t.Logf("%s", out)
	if run.ProcessState.ExitCode() != status {
		t.Errorf("%v, want status %d", run.ProcessState, status)
	}
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).Match(out) {
			t.Errorf("the output does not match %s", pattern)
		}
	}
}

// sideBySide runs the subtests all at once, whatever -parallel says. They mostly wait.
func sideBySide(t *testing.T, tests map[string]func(*testing.T)) {
	var running sync.WaitGroup
	for name, test := range tests {
		running.Go(func() { t.Run(name, test) })
	}
	running.Wait()
}

// failingScenario returns a test in which the service with those arguments fails the scenario.
func failingScenario(args, scenario, pattern string, flags ...string) func(*testing.T) {
	return func(t *testing.T) { wantProblem(t, args, scenario, pattern, flags...) }
}

// wantProblem expects a problem that matches the pattern, from its title on. It returns the drill's directory.
func wantProblem(t *testing.T, args, scenario, pattern string, flags ...string) (dir string) {
	problem := "(?s)✗ " + pattern + ".*remedy: .*repeat: reckon drill .*--app='drilled .* --only " + scenario
	dir = wantDrill(t, slices.Concat(serviceFlags(t, args), flags, []string{"--only", scenario}), 1,
		"suspected in "+scenario+": app", `FAILED  \d problems?, in 1 scenario`, problem)
	wantReplayAgrees(t, onlyRun(t, dir))
	wantOutput(t, []string{"drill", "--resume", dir}, 1, problem)
	junit, err := os.ReadFile(filepath.Join(dir, "junit.xml"))
	if !regexp.MustCompile(problem + `.*rerun: .* --app='drilled `).Match(junit) {
		t.Errorf("junit.xml lacks the problem, or does not quote the command: %v\n%s", err, junit)
	}
	return dir
}

// Its four clusters fill two cores, so it runs beside no other test.
func TestDrillEnforcesEachRule(t *testing.T) {
	needHosts(t)
	const quickly = "--app-recovery-timeout=5s"
	sideBySide(t, map[string]func(*testing.T){
		"registrations": failingScenario("--ttl 6 --bug registers-once", "standby-revoked",
			`app on (c1 and )?c2 did not re-register election/\* and svc/\*.*is gone with its lease`, quickly),
		"watches": failingScenario("--bug watches-once", "compacted",
			`app on c1( and c2)? stopped watching cfg/.*(has been compacted|no leader)`, quickly),
		"updates": func(t *testing.T) { // it needs no control, which leaves time for the browser
			dir := wantProblem(t, "--ttl 6 --bug skips-changes", "cut-off",
				`app on c[12] missed a change in cfg/.*cfg/mode changed`, quickly)
			t.Run("page", func(t *testing.T) { wantPageLeadsToLog(t, dir, "has been compacted") })
			clitest.CrawlResults(t, commandLink(t), filepath.Dir(dir), "drill/index.html")
		},
		"leader": failingScenario("--ttl 6 --bug keeps-leading", "cut-off",
			`app had more than one leader.*app on c1 and app on c2 in the lead`, quickly),
	})
}

// The request of --app-setup is not the application's, nor are those of the load.
func TestDrillRefusesAnApplicationThatNeverConnects(t *testing.T) {
	t.Parallel()
	needHosts(t)
	wantDrill(t, []string{"--app", "sleep 600", "--app-setup", "etcdctl put a b", "--app-ready-timeout", "8s"},
		cli.UsageStatus, "app on c1 did not connect to etcd")
}

// Under TLS, etcd serves gRPC through another transport.
func TestCorrectApplicationKeepsAllRules(t *testing.T) {
	t.Parallel()
	command := appCommand("timeline", append(serviceFlags(t, ""), "--app-rules", "--tls", "all", "--auth",
		"--faults", "revoke-leases at=1s; rewrite-keys at=2s; leader target=app-node at=4s for=1s; "+
			"pause target=app at=7s for=1s", "--duration", "14s")...)
	dir := filepath.Join(t.TempDir(), "run")
	s := recordedIn(t, dir, func(int) []string { return command })
	wantAppVerdict(t, s, check.Valid)
	o := s.App.Observed
	for _, rule := range o.Rules {
		if !rule.IsKept() {
			t.Errorf("%+v", rule)
		}
	}
	assert.Len(t, o.Registrations, 4,
		"want two leased keys and a watch of each instance, the standby's watch, and a gap: %+v", o)
	assert.Len(t, o.Watches, 3,
		"want two leased keys and a watch of each instance, the standby's watch, and a gap: %+v", o)
	assert.NotZero(t, o.Unregistered,
		"want two leased keys and a watch of each instance, the standby's watch, and a gap: %+v", o)
	wantNoValues(t, dir)
	wantReplayAgrees(t, dir)
}

func wantNoValues(t *testing.T, dir string) {
	d, err := results.Open(dir)
	require.NoError(t, err)
	h, _, err := summary.Read(d)
	require.NoError(t, err)
	values := map[string]bool{}
	for _, c := range h.Changes {
		if strings.HasPrefix(c.Key, "svc/") {
			values[c.Value] = true
		}
	}
	assert.Len(t, values, 1, "recorded values of the application")
	assert.True(t, values[""], "recorded values of the application: %v", values)
}

// loseRegistration returns the summary of a run whose application does not register again.
func loseRegistration(t *testing.T, flags ...string) results.Summary {
	return recorded(t, appCommand("revoke-leases", slices.Concat(serviceFlags(t, "--ttl 6 --bug registers-once"),
		[]string{"--app-recovery-timeout", "2s", "--app-ignore", "leader"}, flags)...))
}

// The fault comes before the first keep-alive would, if the load began at once.
func TestALostRegistrationFailsByDefault(t *testing.T) {
	t.Parallel()
	s := loseRegistration(t, "--fault-at", "1s", "--duration", "4s")
	i := slices.IndexFunc(s.Checks, func(c check.Result) bool { return c.Verdict == check.Invalid })
	assert.Equal(t, results.StatusInvalid, s.Verdict, "want that app-rules fails")
	assert.Equal(t, "app-rules", s.Checks[i].Name, "want that app-rules fails")
}

func TestALostWatchFailsByDefault(t *testing.T) {
	t.Parallel()
	needHosts(t)
	s := recorded(t, appCommand("leader", "--fault-target", "majority", "--fault-at", "1s", "--fault-for", "8s",
		"--duration", "11s", "--app-recovery-timeout", "2s", "--app", "sh -c 'etcdctl watch cfg; exec sleep 600'"))
	if s.Verdict != results.StatusInvalid {
		t.Errorf("got %s, want an invalid run", s.Answer)
	}
	const want = "--app-ignore watches"
	if !slices.ContainsFunc(s.Checks, func(c check.Result) bool { return strings.HasSuffix(c.Detail, want) }) {
		t.Errorf("got the checks %v, want one that names %s", s.Checks, want)
	}
}

// The application gives up both once the run has noted that it holds them.
func TestAReleasedLockAndACancelledWatchAreNotExpectedBack(t *testing.T) {
	t.Parallel()
	needHosts(t)
	dir := filepath.Join(t.TempDir(), "run")
	app := filepath.Join(t.TempDir(), "app")
	testenv.WriteProgram(t, app, `#!/bin/sh
etcdctl watch cfg &
etcdctl lock --ttl 3 schema -- sh -c 'until grep -q "step.:.baseline" "$0"; do sleep 0.2; done' "$1"
kill $!
exec sleep 600
`)
	command := appCommand("none", "--number-clients", "1", "--duration", "10s",
		"--app", app+" "+filepath.Join(dir, results.EventsFile))
	s := recordedIn(t, dir, func(int) []string { return command })
	wantAppVerdict(t, s, check.Valid)
	if o := s.App.Observed; len(o.Registrations)+len(o.Watches) != 2 {
		t.Errorf("got the holdings %v and %v, want one of each kind", o.Registrations, o.Watches)
	}
	for _, rule := range []string{"registrations", "watches"} {
		if got := s.App.Observed.Rule(rule); got.Outcome != "not checked" {
			t.Errorf("got %+v, want a rule with nothing to expect", got)
		}
	}
}

func TestRulesOnlyWarnIfTheyAreTurnedOff(t *testing.T) {
	t.Parallel()
	s := loseRegistration(t, "--fault-at", "8s", "--duration", "14s", "--app-rules=false")
	wantAppVerdict(t, s, check.Valid)
	o := s.App.Observed
	assert.True(t, o.Rule("registrations").IsBroken(), "%+v", o.Rules)
	assert.False(t, o.Rule("leader").IsBroken(), "%+v", o.Rules)
	assert.Contains(t, s.Answer, "broke the rule registrations", "no warning")
	assert.Contains(t, s.Findings.WarningKinds, results.WarnAppRule, "no warning")
}

func needAllDrills(t *testing.T) {
	if !strings.HasPrefix(t.Name(), "TestNightlyDrill") {
		t.Fatal("make test-drill runs only tests whose names begin with TestNightlyDrill")
	}
	testenv.NeedExhaustive(t, "test-drill")
}

func TestNightlyDrillFindsTheOtherBugs(t *testing.T) {
	needAllDrills(t)
	warning := func(bug, scenario, pattern string) func(*testing.T) {
		return func(t *testing.T) {
			flags := append(serviceFlags(t, "--bug "+bug), "--number-clients", "1", "--only", scenario)
			wantDrill(t, flags, 0, "! "+pattern+".* in "+scenario)
		}
	}
	const lost = `app on c\d( and c2)? (did not re-register|stopped watching)`
	sideBySide(t, map[string]func(*testing.T){
		"gives up":       failingScenario("--bug gives-up", "long-outage", lost),
		"keeps a token":  failingScenario("--bug keeps-token", "token-expired", lost+".*invalid auth token", "--auth"),
		"needs etcd":     failingScenario("--bug needs-etcd", "cold-start", lost),
		"waits blindly":  failingScenario("--bug waits-blindly", "standby-revoked", "app on c2 did not re-register"),
		"leaks watchers": warning("leaks-watchers", "lease-revoked", "the application leaked watchers"),
		"hangs":          warning("never-pings", "silent-drop", lost),
		"never pings":    warning("never-pings", "node-frozen", "app on c1 waited for its node"),
	})
}

func TestNightlyDrillWarnsOfWhatNoRuleFails(t *testing.T) {
	needAllDrills(t)
	warning := func(args, scenario, pattern string) func(*testing.T) {
		return func(t *testing.T) {
			dir := wantDrill(t, []string{
				"--app", needServices(t) + "-bug " + args, "--number-clients", "2", "--only", scenario,
			}, 0, "(?s)! app on c.* "+pattern)
			wantOutput(t, []string{"merge", dir, "-o", dir + "2", "--fail-on", "warning"}, 1, "FAILED  By --fail-on")
			wantOutput(t, []string{"drill", "--resume", dir, "--fail-on", "warning"}, 1, "FAILED  By --fail-on",
				"repeat: .* --fail-on warning")
		}
	}
	sideBySide(t, map[string]func(*testing.T){
		"panic": warning("nil-response cron", "request-dropped", "crashed.*panic: runtime error"),
		"node":  warning("no-require-leader config", "node-detached", "waited for its node to see a change in /config/"),
	})
}

func TestNightlyDrillPassesTheServicesQuickly(t *testing.T) {
	needAllDrills(t)
	for _, service := range []string{"registry", "config", "shard", "cron", "queue", "ids", "controller"} {
		t.Run(service, func(t *testing.T) {
			t.Parallel()
			wantDrill(t, []string{
				"--app", needServices(t) + service, "--number-clients", "2", "--only", "quick", "--fail-on", "warning",
			}, 0, `PASSED .*; --only left out \d`)
		})
	}
}

func TestNightlyDrillPassesACorrectApplication(t *testing.T) {
	needAllDrills(t)
	for flags, count := range map[string]string{"--tls=none": "16 of 16", "--tls=all": "16 of 16", "--auth": "17 of 17"} {
		t.Run(flags, func(t *testing.T) {
			wantDrill(t, append(serviceFlags(t, "--locks"), flags, "--jobs", "4"), 0, "PASSED  "+count+" scenarios",
				`4 leased keys \(TTL 10 s\) and 3 watches`, `✓ silent-drop +noticed after`,
				`✓ cut-off +unregistered for .*, watching, updated after .*, one leader`)
		})
	}
}
