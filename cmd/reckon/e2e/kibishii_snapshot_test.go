package e2e_test

import (
	"bufio"
	"encoding/binary"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// kibishiiFleet is a new etcd, and a worker for each of some volumes.
type kibishiiFleet struct {
	t        *testing.T
	endpoint string
	dir      string // has NODE/data for each node
	workers  map[string]*exec.Cmd
}

func startKibishiiFleet(t *testing.T, dir string, nodes ...string) *kibishiiFleet {
	address := "http://" + testenv.LoopbackNet(t) + "1"
	f := &kibishiiFleet{t: t, endpoint: address + ":2379", dir: dir, workers: map[string]*exec.Cmd{}}
	f.start(&exec.Cmd{Path: commandLink(t), Args: []string{
		"reckon-etcd", "--data-dir", t.TempDir(), "--listen-client-urls", f.endpoint, "--advertise-client-urls", f.endpoint,
		"--listen-peer-urls", address + ":2380", "--initial-advertise-peer-urls", address + ":2380",
		"--initial-cluster", "default=" + address + ":2380", "--unsafe-no-fsync",
	}})
	for _, node := range nodes {
		f.startWorker(node)
	}
	return f
}

func (f *kibishiiFleet) startWorker(node string) {
	root := filepath.Join(f.dir, node, "data")
	f.must(os.MkdirAll(root, 0o755))
	f.workers[node] = f.start(exec.Command(commandLink(f.t), "kibishii", "worker", "--endpoints", f.endpoint,
		"--node", node, "--identity", "--lease", "2m", "--patience", "2m", root))
}

func (f *kibishiiFleet) must(err error) {
	f.t.Helper()
	require.NoError(f.t, err)
}

func (f *kibishiiFleet) start(cmd *exec.Cmd) *exec.Cmd {
	f.must(cmd.Start())
	f.t.Cleanup(func() { cmd.Process.Kill(); cmd.Wait() })
	return cmd
}

// command returns a "kibishii run". Its blocks take several writes each, so a stopped worker can leave them torn.
func (f *kibishiiFleet) command(args ...string) *exec.Cmd {
	return exec.Command(commandLink(f.t), slices.Concat([]string{
		"kibishii", "run", "--endpoints", f.endpoint, "--timeout", "5m",
		"--dirs", "2", "--files", "3", "--length", "512KiB", "--block-size", "256KiB",
	}, args)...)
}

// expect runs the command, and returns the submatches of the pattern in its output.
func (f *kibishiiFleet) expect(status int, pattern string, args ...string) []string {
	f.t.Helper()
	cmd := f.command(args...)
	out, err := cmd.CombinedOutput()
	match := regexp.MustCompile(pattern).FindStringSubmatch(string(out))
	require.Equal(f.t, status, cmd.ProcessState.ExitCode(),
		"%v: %v; want status %d and %q in:\n%s", args, err, status, pattern, out)
	require.NotNil(f.t, match, "%v: %v; want status %d and %q in:\n%s", args, err, status, pattern, out)
	return match
}

func (f *kibishiiFleet) copyVolumes(to string, nodes ...string) {
	for _, node := range nodes {
		f.must(os.CopyFS(filepath.Join(to, node), os.DirFS(filepath.Join(f.dir, node))))
	}
}

// snapshot copies the nodes' volumes as of one moment.
func (f *kibishiiFleet) snapshot(to string, nodes ...string) {
	for _, node := range nodes {
		p := f.workers[node].Process
		f.must(p.Signal(syscall.SIGSTOP))
		defer p.Signal(syscall.SIGCONT)
		_, err := unix.Wait4(p.Pid, nil, unix.WUNTRACED, nil)
		f.must(err)
	}
	f.copyVolumes(to, nodes...)
}

// awaitPasses waits until the first node has begun that many further passes, and returns while it writes the last.
func (f *kibishiiFleet) awaitPasses(count int) {
	current := func() int {
		file, err := os.Open(filepath.Join(f.dir, "a", "data", "file0"))
		f.must(err)
		defer file.Close()
		var pass [4]byte
		_, err = file.ReadAt(pass[:], 16)
		f.must(err)
		return int(binary.BigEndian.Uint32(pass[:]))
	}
	for want, deadline := current()+count, time.Now().Add(3*time.Minute); current() < want; time.Sleep(100 * time.Microsecond) {
		if time.Now().After(deadline) {
			f.t.Fatalf("pass %d never began", want)
		}
	}
}

func TestKibishiiSnapshots(t *testing.T) {
	t.Parallel()
	needCluster(t)
	all := []string{"a", "b", "c"}
	early := t.TempDir()
	frozen := t.TempDir()
	simultaneous := t.TempDir()
	apart := t.TempDir()
	frozenAt := ""
	taken := t.Run("take", func(t *testing.T) {
		f := startKibishiiFleet(t, t.TempDir(), all...)
		f.snapshot(early, "c")
		f.expect(0, "success", "generate", "--nodes", "3")
		f.snapshot(early, "a", "b")
		f.start(f.command("generate", "--pass", "1", "--passes", "100000", "--record-fleet"))
		f.awaitPasses(2)
		f.snapshot(simultaneous, all...)

		frozenAt = f.expect(0, `froze 3 nodes at pass (\d+)`, "freeze")[1]
		f.copyVolumes(frozen, "a")
		f.expect(1, "frozen already", "freeze")
		f.expect(0, "success", "verify", "--pass", frozenAt)
		f.copyVolumes(frozen, "b", "c")
		f.expect(0, "thawed", "thaw")
		f.expect(1, "not frozen", "thaw")

		f.snapshot(apart, "c")
		f.awaitPasses(3)
		f.snapshot(apart, "a", "b")
	})
	if !taken {
		return
	}
	for _, c := range []struct {
		name, dir string
		status    int
		pattern   string
	}{
		{"frozen", frozen, 0, "holds exactly pass " + frozenAt + "\n"},
		{"simultaneous", simultaneous, 0, `holds (passes \d+ and|exactly pass) \d+`},
		{"three passes apart", apart, 1, `(?s)b: success.*c: failed.*file\d: corrupt: .*never existed at the same time`},
		{"during the first pass", early, 2, "is incomplete"},
	} {
		t.Run(c.name, func(t *testing.T) {
			match := startKibishiiFleet(t, c.dir, all...).expect(c.status, c.pattern, "verify", "--snapshot", "--nodes", "3")
			t.Log(match[0])
		})
	}
	t.Run("a volume is restored late", func(t *testing.T) {
		f := startKibishiiFleet(t, frozen, "a", "b")
		f.expect(0, "are not here: c", "verify", "--pass", frozenAt, "--nodes", "2")
		f.expect(101, "are missing: c", "verify", "--pass", frozenAt, "--wait", "5s")
		f.expect(1, "all files hold pass "+frozenAt+"; give --pass "+frozenAt, "verify", "--nodes", "2")

		verify := f.command("verify", "--pass", frozenAt, "--wait", "2m")
		stderr, err := verify.StderrPipe()
		f.must(err)
		f.start(verify)
		if line, _ := bufio.NewReader(stderr).ReadString('\n'); line != "waiting for 1 node that generated data: c\n" {
			t.Fatalf("verify says %q", line)
		}
		f.startWorker("c")
		f.must(verify.Wait())
	})
}
