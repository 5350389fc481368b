package e2e_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
)

// TestComposeStacks runs the files of testdata/compose, always on the stand-in of machine.sh.
func TestComposeStacks(t *testing.T) {
	t.Parallel()
	needHosts(t)
	if os.Geteuid() != 0 {
		testenv.Skip(t, "root, to run as several users")
	}
	for program := range strings.FieldsSeq("busybox gosu redis-server nginx newuidmap etcdctl") {
		if _, err := exec.LookPath(program); err != nil {
			testenv.Skip(t, err)
		}
	}
	image := importImage(t, `bash testdata/compose/image.sh "$1"`)
	underDocker := identitiesUnderDocker(newStack(t, image, "root"))
	for _, c := range []struct {
		name, accounts string
		test           func(stack)
	}{
		{"safety", "root user", stack.cannotChangeTheMachine},
		{"app-image", "root", stack.onlyPrivilegedImageChangesTheMachine},
		{"users", "root user", func(s stack) { s.hasDockersUsers(underDocker) }},
		{"users", "lone-user", stack.explainsMissingUsers},
		{"startup", "root user", stack.startsAsUnderCompose},
		{"timeouts", "root", stack.prefersGivenTimeouts},
		{"ports", "root user", stack.publishesPorts},
	} {
		for account := range strings.FieldsSeq(c.accounts) {
			t.Run(c.name+"/"+account, func(t *testing.T) {
				t.Parallel()
				c.test(newStack(t, image, account))
			})
		}
	}
}

// A stack is a copy of testdata/compose that belongs to the user 4321, and an account that runs reckon there.
type stack struct {
	*testing.T
	image, account, home string
}

func newStack(t *testing.T, image, account string) stack {
	s := stack{t, image, account, t.TempDir()}
	err := errors.Join(os.Chmod(filepath.Dir(s.home), 0o755), os.CopyFS(s.home+"/project", os.DirFS("testdata/compose")),
		s.command("chown", "-R", "4321:4321", s.home+"/project").Run())
	require.NoError(t, err)
	return s
}

func (s stack) command(args ...string) *exec.Cmd {
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Dir = s.home + "/project"
	cmd.Env = append(os.Environ(), "IMAGE="+s.image, "HOME="+s.home, "XDG_CACHE_HOME=")
	return cmd
}

// run makes a short run without a fault, in place of the last one. Most services do not use etcd.
func (s stack) run(flags ...string) (output string, status int) {
	if err := os.RemoveAll(s.home + "/run"); err != nil {
		s.Fatal(err)
	}
	cmd := s.command(slices.Concat([]string{"bash", "machine.sh", s.account, commandLink(s.T)},
		strings.Fields("etcd simple app none --app-rules=false --duration 1s --link-latency 1ms"),
		[]string{"--result-location", "../run"}, flags)...)
	out, _ := cmd.CombinedOutput() // the status is returned
	return string(out), cmd.ProcessState.ExitCode()
}

// wantServed expects a run in which every instance served to the end. A busy machine may make it inconclusive.
func (s stack) wantServed(flags ...string) (output string, summary results.Summary) {
	s.Helper()
	output, status := s.run(flags...)
	text, _ := os.ReadFile(s.home + "/run/summary.json") // decoding fails without it
	require.NoError(s, json.Unmarshal(text, &summary), output)
	require.Contains(s, []int{0, cli.HarnessStatus}, status, output)
	for _, c := range summary.Checks {
		if c.Name == apprecord.CheckName && c.Verdict == check.Valid {
			return output, summary
		}
	}
	s.Fatalf("the application did not serve:\n%s", output)
	return
}

// log returns the output of the service's only instance.
func (s stack) log(service string) string {
	s.Helper()
	paths, _ := filepath.Glob(s.home + "/run/logs/" + service + "-c*[0-9].private.log") // the pattern is valid
	if len(paths) != 1 {
		s.Fatalf("the logs of %s are %q", service, paths)
	}
	text, err := os.ReadFile(paths[0])
	if err != nil {
		s.Fatal(err)
	}
	return string(text)
}

func (s stack) wantIn(text string, parts ...string) {
	s.Helper()
	for _, part := range parts {
		if !strings.Contains(strings.Join(strings.Fields(text), " "), part) {
			s.Errorf("want %q in:\n%s", part, text)
		}
	}
}

func (s stack) cannotChangeTheMachine() {
	output, _ := s.wantServed("--compose", "safety.yaml")
	s.wantIn(output, "privileged was not granted")
	s.wantIn(s.log("careless"), "service reaches: nothing", "check reaches: nothing")
}

// The privileged run is the control of safety.sh and machine.sh.
func (s stack) onlyPrivilegedImageChangesTheMachine() {
	script, err := os.ReadFile("testdata/compose/safety.sh")
	if err != nil {
		s.Fatal(err)
	}
	quoted := "'" + strings.ReplaceAll(string(script), "'", `'"'"'`) + "'"
	flags := []string{"--app-image", s.image, "--app", "sh -c " + quoted + " sh app"}
	output, status := s.run(flags...)
	s.wantIn(output, "app reaches: nothing")
	if status != cli.UsageStatus { // the script exits
		s.Errorf("status %d:\n%s", status, output)
	}
	output, _ = s.run(append(flags, "--app-privileged")...)
	s.wantIn(output, "app reaches: dev sysctl sys unmasked sys_admin device:/dev", "the machine's /dev has changed")
}

// identitiesUnderDocker returns what each service of identity.yaml prints under Docker Compose.
func identitiesUnderDocker(s stack) map[string]string {
	compose := []string{"docker", "compose"}
	if s.command("docker", "compose", "version").Run() != nil {
		compose = []string{"docker-compose"}
	}
	run := func(args ...string) string {
		project := []string{"-f", "identity.yaml", "-p", fmt.Sprint("reckon-test-", os.Getpid())}
		out, err := s.command(slices.Concat(compose, project, args)...).CombinedOutput()
		if err != nil {
			s.Fatalf("%s %s: %v\n%s", compose, args, err, out)
		}
		return string(out)
	}
	defer run("down", "--volumes")
	run("up", "--no-start", "root") // containers that fill one volume at the same time collide
	run("up")
	printed := map[string]string{}
	for line := range strings.Lines(run("logs", "--no-color")) {
		if container, text, ok := strings.Cut(line, "| "); ok {
			printed[strings.TrimRight(container, "-_1 ")] += text
		}
	}
	if len(printed) != 6 {
		s.Fatalf("want the output of six services: %q", printed)
	}
	return printed
}

func (s stack) hasDockersUsers(underDocker map[string]string) {
	s.wantServed("--compose", "users.yaml", "--compose", "identity.yaml")
	for service, want := range underDocker {
		if got := s.log(service); got != want {
			s.Errorf("%s printed\n%s\nand under Docker\n%s", service, got, want)
		}
	}
}

func (s stack) explainsMissingUsers() {
	output, status := s.run("--compose", "users.yaml", "--compose-services", "redis")
	if status != cli.UsageStatus || strings.Count(output, "exited before it was ready") != 1 {
		s.Errorf("status %d; want 2, and the reason once:\n%s", status, output)
	}
	s.wantIn(output, "run reckon with sudo, or set user:", "run/logs")
	s.wantIn(s.log("redis"), "chown")
	s.wantServed("--compose", "users.yaml", "--compose-services", "owner")
}

func (s stack) startsAsUnderCompose() {
	_, summary := s.wantServed("--compose", "startup.yaml", "--compose-services", "retrying,slow,orphans")
	if len(summary.App.Services) != 3 || len(summary.App.Exits) > 0 {
		s.Errorf("want three services, and no exit: %+v", summary.App)
	}
	if log := s.log("slow"); log != "" {
		s.Errorf("the health checks printed %q", log)
	}
}

func (s stack) prefersGivenTimeouts() {
	output, _ := s.run("--compose", "startup.yaml", "--compose-services", "slow",
		"--app-probe-timeout", "100ms", "--app-ready-timeout", "4s")
	s.wantIn(output, "was not ready within 4s", "no answer within 100ms")
}

func (s stack) publishesPorts() {
	const etcdctl = "env -u ETCDCTL_ENDPOINTS etcdctl --endpoints localhost:12379"
	s.wantServed("--compose", "ports.yaml", "--number-clients", "4", "--leader", "n3",
		"--app-setup", "sh -ec 'redis-cli -p 16379 incr setups; "+etcdctl+" put key value'",
		"--app", `sh -ec '[ $(redis-cli -p 16379 get setups) = 1 ]; exec sleep 600'`,
		"--app-probe", "sh -c '"+etcdctl+" get key | grep value'")
	s.wantIn(s.log("client"), "Connecting to etcd:4001 (10.1.0.3:4001)", "etcdserver")
}
