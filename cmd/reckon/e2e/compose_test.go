package e2e_test

import (
	"bytes"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/machine/rootfs"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// importImage makes an image of the directory $1, which the script fills. defaults are lines of a Dockerfile.
func importImage(t *testing.T, script string, defaults ...string) (name string) {
	t.Helper()
	if out, err := exec.Command("docker", "version").CombinedOutput(); err != nil {
		testenv.Skip(t, "a Docker engine that answers: ", string(out))
	}
	name = fmt.Sprintf("reckon-test-compose:%d-%s", os.Getpid(), t.Name())
	script += `
		root=$1 name=$2; shift 2
		tar -C "$root" -c . | docker import --change 'ENV FROM_IMAGE=yes' "$@" - "$name"`
	args := []string{"-ec", script, "sh", t.TempDir(), name}
	for _, line := range defaults {
		args = append(args, "--change", line)
	}
	out, err := exec.Command("sh", args...).CombinedOutput()
	require.NoError(t, err, "%s", out)
	t.Cleanup(func() { _ = exec.Command("docker", "rmi", name).Run() })
	return name
}

// importComposeImage makes an image with examples/scheduler and the machine's shell.
func importComposeImage(t *testing.T, defaults ...string) string {
	t.Helper()
	name := importImage(t, `CGO_ENABLED=0 go build -o "$1/bin/scheduler" github.com/reckon-bench/reckon/examples/scheduler
		mkdir -m 1777 "$1/tmp"
		cp -L --parents /bin/sh $(ldd /bin/sh | grep -o '/[^ ]*') "$1"`, defaults...)
	image, err := rootfs.OpenImage(t.Context(), name, io.Discard)
	require.NoError(t, err)
	t.Cleanup(func() { // the unpacked copy in the cache
		_ = os.RemoveAll(filepath.Dir(image.Root))
		_ = os.Remove(filepath.Dir(image.Root) + ".lock")
	})
	return name
}

// An instance has its image's user and directory and its own host name, and its probe sees what it writes.
func TestAppInImage(t *testing.T) {
	t.Parallel()
	needHosts(t)
	image := importComposeImage(t, "USER 1000", "WORKDIR /bin")
	const start = `./sh -ec 'read name </proc/sys/kernel/hostname; [ "$name $PWD $FROM_IMAGE" = "{host} /bin yes" ]; ` +
		`while read key id rest; do [ $key != Uid: ] || [ $id = 1000 ]; done </proc/self/status; ` +
		`[ {host} = c2 ] || [ -e /tmp/set-up ]; echo >/tmp/started; exec scheduler'`
	wantAppVerdict(t, recorded(t, appCommand("none", "--duration", "2s", "--tls", "all", "--app-image", image,
		"--app-setup", "sh -c 'echo >/tmp/set-up'",
		"--app", start, "--app-probe", "sh -c '[ -e /tmp/started ]'")), check.Valid)
}

// The schedulers start only if the job has filled the volume from the bind mount. Their healthcheck needs a file that
// they write into their own root.
const schedulerCompose = `services:
  store:
    image: quay.io/coreos/etcd:v3.6.0
  seed:
    image: ${IMAGE}
    command: sh -c 'read value </conf/value; echo $$value >/data/seed; echo changed >/conf/value'
    volumes: ["./conf:/conf", "data:/data"]
  scheduler:
    image: ${IMAGE}
    user: "1000"
    working_dir: /data
    env_file: secret.env
    entrypoint: [sh, -ec]
    command:
      - |
        read seed <seed; read name </proc/sys/kernel/hostname
        [ "$$seed $$name $$FROM_IMAGE $${#TOKEN}" = "original $$HOSTNAME yes 13" ]
        echo >/tmp/started
        exec scheduler --etcd http://store:2379 --bug exits
    healthcheck: {test: "[ -e /tmp/started ]"}
    volumes: ["data:/data"]
    depends_on: {store: {condition: service_started}, seed: {condition: service_completed_successfully}}
    restart: on-failure
    deploy: {replicas: 2}
volumes: {data: {}}
`

func TestComposeFile(t *testing.T) {
	t.Parallel()
	needHosts(t)
	image := importComposeImage(t)
	const secret = "s3cr3t-t0k3n!"
	project := t.TempDir()
	dir := filepath.Join(t.TempDir(), "run")
	for name, text := range map[string]string{
		"compose.yaml": schedulerCompose, "conf/value": "original\n", "secret.env": "TOKEN=" + secret,
		".env": "IMAGE=" + image, "bad.yaml": "services: {seed: {pid: host, image: reckon-none}}",
	} {
		path := filepath.Join(project, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
		require.NoError(t, os.WriteFile(path, []byte(text), 0o644))
	}
	reckon := func(args ...string) (output string, status int) {
		cmd := exec.Command(commandLink(t), args...)
		cmd.Dir = project
		out, _ := cmd.CombinedOutput() // the status is checked
		return strings.Join(strings.Fields(string(out)), " "), cmd.ProcessState.ExitCode()
	}
	run := strings.Fields("etcd simple app pause --app-leader http://localhost:8080/leader " +
		"--fault-target all --fault-at 1s --fault-for 3s --duration 7s --link-latency 1ms")
	run = append(run, "--compose", project+"/compose.yaml")

	want := "store n1 n2 n3 replaced by the cluster scheduler c1 c2 probe: /bin/sh -c [ -e /tmp/started ]; " +
		"leader: http://localhost:8080/leader seed c3 runs once"
	out, status := reckon(append([]string{"plan"}, run...)...)
	assert.Zero(t, status, "status %d; want %q in the plan", status, want)
	assert.Contains(t, out, want, "status %d; want %q in the plan", status, want)
	want = "cannot honour seed: pid, image reckon-none is missing"
	out, status = reckon(append(run, "--compose", "bad.yaml")...)
	assert.Equal(t, cli.UsageStatus, status, "status %d; want %q in", status, want)
	assert.Contains(t, out, want, "status %d; want %q in", status, want)

	s := recordedIn(t, dir, func(int) []string { return append(run, "--keep-data", "--result-location") })
	wantAppVerdict(t, s, check.Valid)
	assert.Len(t, s.App.Exits, 2, "want a leader, and one exit of each scheduler: %+v", s.App)
	assert.NotNil(t, s.App.Services[0].Leadership, "want a leader, and one exit of each scheduler: %+v", s.App)
	if value, _ := os.ReadFile(project + "/conf/value"); string(value) != "original\n" {
		t.Errorf("the mounted file has become %q", value)
	}
	_ = filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error {
		if data, _ := os.ReadFile(path); bytes.Contains(data, []byte(secret)) {
			t.Errorf("%s has a value of the environment", path)
		}
		return nil
	})
	require.NoError(t, os.Remove(project+"/compose.yaml"))
	if out, status := reckon("check", dir); status != 0 {
		t.Errorf("without the Compose file, the record is checked with status %d: %s", status, out)
	}
}
