package e2e_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/results/study/series"
)

// patientEtcdctl begins a command that can log in on a busy machine.
const patientEtcdctl = "etcdctl --dial-timeout 10s --command-timeout 10s "

// The program exits when it cannot log in at its fixed address.
func TestDrillFallsBackToLocalhost(t *testing.T) {
	t.Parallel()
	needHosts(t)
	dir := wantDrill(t, []string{
		"--app", "etcdctl --endpoints https://localhost:2379 --dial-timeout 2s watch --prefix cfg/",
		"--app-setup", patientEtcdctl + "put cfg/mode fast", "--app-ready-timeout", "15s", "--tls", "all", "--auth",
		"--only", "baseline",
	}, 0, "trying again with etcd at localhost:2379", "PASSED")
	if text, err := os.ReadFile(filepath.Join(dir, "drill.json")); !regexp.MustCompile(
		`reckon drill .*--app-localhost=true`).Match(text) {
		t.Errorf("the command that repeats the drill lacks the flag: %v\n%s", err, text)
	}
}

func TestNightlyDrillPassesAddresses(t *testing.T) {
	t.Parallel()
	needAllDrills(t)
	needService(t)
	wantDrill(t, []string{
		"--app", "ETCDCTL_ENDPOINTS={addresses} drilled --shape host-port {ip}:8080", "--app-probe", "tcp://{ip}:8080",
		"--app-localhost=false", "--only", "baseline",
	}, 0, "PASSED")
}

func TestNeverConnectedComesFirst(t *testing.T) {
	t.Parallel()
	needHosts(t)
	const never = "reckon: the application never connected to etcd: app on c1 "
	for pattern, flags := range map[string][]string{
		never + "was not ready": {"--app", "sleep 600", "--app-probe", "false", "--app-setup", "etcdctl put a b"},
		never + "did not lead":  {"--app", "sleep 600", "--app-leader", "false"},
		never + "exited":        {"--app", "false"},

		"reckon: app on c1 did not connect to etcd": {"--app", "sleep 600", "--app-setup", "etcdctl put a b"},
		"reckon: app-setup on c1 failed":            {"--app", "sleep 600", "--app-setup", "false"},
		"reckon: app on c1 was not ready":           {"--app", "etcdctl watch a", "--app-probe", "false"},
	} {
		command := appCommand("none", append(flags, "--number-clients", "1", "--app-ready-timeout", "6s")...)
		wantOutput(t, append(command, filepath.Join(t.TempDir(), "run")), cli.UsageStatus, pattern)
	}
}

// The service that starts first is not the first by name.
const twoServicesCompose = `services:
  store: {image: "quay.io/coreos/etcd:v3.6.0"}
  backup: {image: "IMAGE", command: "scheduler --etcd http://store:2379", depends_on: [main]}
  main: {image: "IMAGE", command: "scheduler --etcd http://store:2379"}
`

// twoServices returns a Compose file of two services that elect one leader, and the flags of its drill.
func twoServices(t *testing.T) (file string, flags []string) {
	needHosts(t)
	file = filepath.Join(t.TempDir(), "compose.yaml")
	text := strings.ReplaceAll(twoServicesCompose, "IMAGE", importComposeImage(t))
	require.NoError(t, os.WriteFile(file, []byte(text), 0o644))
	return file, []string{"--compose", file, "--app-leader", "http://localhost:8080/leader", "--only", "cut-off"}
}

func TestLeaderAmongTwoServices(t *testing.T) {
	t.Parallel()
	file, flags := twoServices(t)
	wantOutput(t, []string{"plan", "etcd", "wan", "app", "none", "--compose", file, "--number-clients", "2"}, 0,
		`c1 .*data centre 1`, `c2 .*data centre 2`)

	wantDrill(t, slices.Concat(flags, []string{"--compose-probed", "backup,main", "--app-ready-timeout", "8s"}),
		cli.UsageStatus, `(?s)hint: [^\n]* --compose-probed backup\+main\n.*did not lead within`)
}

func TestNightlyDrillProbesAGroup(t *testing.T) {
	t.Parallel()
	needAllDrills(t)
	_, flags := twoServices(t)
	run := onlyRun(t, wantDrill(t, append(flags, "--compose-probed", "backup+main"), 0, "PASSED"))
	s, err := series.Summary(run)
	require.NoError(t, err)
	group := s.App.Services[0]
	require.Equal(t, "backup+main", group.Name, "want one group with one leader, which main begins: %+v", s.App)
	require.Equal(t, "main on c2", group.Instances[0].Name,
		"want one group with one leader, which main begins: %+v", s.App)
	require.True(t, s.App.Observed.Rule("leader").IsKept(),
		"want one group with one leader, which main begins: %+v", s.App)
	if backup := group.Instances[1]; len(backup.Leading) == 0 {
		t.Errorf("it did not take over: %+v", backup)
	}
}
