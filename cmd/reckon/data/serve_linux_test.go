package data

import (
	"bufio"
	"bytes"
	"context"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/apache/thrift/lib/go/thrift"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/workloads/data/config"
	"github.com/reckon-bench/reckon/workloads/data/expect"
	"github.com/reckon-bench/reckon/workloads/data/remote/datapb"
	"github.com/reckon-bench/reckon/workloads/data/remote/datathrift"
)

// A running is a command that serves until something ends it.
type running struct {
	first string // the first line that it printed
	lines chan string
	ended chan error
	stop  context.CancelFunc
}

// rest returns what it has printed to its end, after the lines that were taken.
func (r *running) rest() string {
	all := ""
	for line := range r.lines {
		all += line + "\n"
	}
	return all
}

// command returns the command with these arguments.
func command(args ...string) *cobra.Command {
	root := New("")
	root.SilenceErrors = true
	root.SilenceUsage = true
	root.SetArgs(args)
	return root
}

// once runs a command that is interrupted as soon as it serves.
func once(t *testing.T, args ...string) error {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	stop()
	root := command(args...)
	root.SetOut(io.Discard)
	return root.ExecuteContext(ctx)
}

// start runs a command until it has printed a line, which it does when it serves.
func start(t *testing.T, args ...string) *running {
	t.Helper()
	root := command(args...)
	in, out := io.Pipe()
	root.SetOut(out)
	ctx, stop := context.WithCancel(context.Background())
	r := &running{lines: make(chan string, 10_000), ended: make(chan error, 1), stop: stop}
	go func() {
		err := root.ExecuteContext(ctx)
		_ = out.CloseWithError(io.EOF)
		r.ended <- err
	}()
	go func() {
		defer close(r.lines)
		for lines := bufio.NewScanner(in); lines.Scan(); {
			r.lines <- lines.Text()
		}
	}()
	t.Cleanup(stop)
	var ok bool
	if r.first, ok = <-r.lines; !ok {
		t.Fatalf("%v: %v", args, <-r.ended)
	}
	return r
}

func TestServesUntilItIsInterrupted(t *testing.T) {
	r := start(t, "serve", "--listen", "127.0.0.1:0", "--size", "1MiB", "--files", "20", "--directories", "2", "--generations", "1")
	url := strings.TrimSpace(strings.TrimPrefix(r.first, "serving at "))
	resp, err := http.Get(url + "gen1/")
	require.NoError(t, err)
	text, err := io.ReadAll(resp.Body)
	resp.Body.Close()
	if assert.NoError(t, err) {
		assert.Equal(t, http.StatusOK, resp.StatusCode)
		assert.GreaterOrEqual(t, strings.Count(string(text), "href"), 5)
	}
	r.stop()
	if err := <-r.ended; err != nil {
		t.Error(err)
	}
}

// The same bytes are read by HTTP, gRPC and Thrift. What is written by calls is compared, and decides
// the exit status.
func TestServesCalls(t *testing.T) {
	r := start(t, "serve", "--listen", "127.0.0.1:0", "--grpc", "127.0.0.1:0", "--thrift", "127.0.0.1:0", "--restore", "1", "--size", "1MiB", "--files", "20", "--directories", "2", "--generations", "1")
	url := strings.TrimPrefix(r.first, "serving at ")
	conn, err := grpc.NewClient(strings.TrimPrefix(<-r.lines, "serving gRPC at "), grpc.WithTransportCredentials(insecure.NewCredentials()))
	require.NoError(t, err)
	defer conn.Close()
	transport := thrift.NewTFramedTransportConf(thrift.NewTSocketConf(strings.TrimPrefix(<-r.lines, "serving Thrift at "), nil), nil)
	require.NoError(t, transport.Open())
	defer transport.Close()
	calls := datapb.NewDataClient(conn)
	thrifty := datathrift.NewDataClientFactory(transport, thrift.NewTBinaryProtocolFactoryConf(nil))
	list, err := calls.List(t.Context(), &datapb.ListRequest{Path: "/gen1"})
	require.NoError(t, err)
	var file *datapb.Entry // the largest
	for _, e := range list.Entries {
		if e.Kind == datapb.Kind_FILE && e.Size > file.GetSize() {
			file = e
		}
	}
	resp, err := http.Get(url + file.Path[1:])
	require.NoError(t, err)
	want, err := io.ReadAll(resp.Body)
	resp.Body.Close()
	if err != nil || len(want) != int(file.Size) {
		t.Fatalf("%s has %d bytes, want %d: %v", file.Path, len(want), file.Size, err)
	}
	n := min(len(want), 1<<20)
	if got, err := calls.Read(t.Context(), &datapb.ReadRequest{Path: file.Path, Length: int32(n)}); err != nil || !bytes.Equal(got.Data, want[:n]) {
		t.Errorf("gRPC reads something else of %s: %v", file.Path, err)
	}
	if got, err := thrifty.Read(t.Context(), file.Path, 0, int32(n)); err != nil || !bytes.Equal(got, want[:n]) {
		t.Errorf("Thrift reads something else of %s: %v", file.Path, err)
	}
	to := strings.Replace(file.Path, "/gen1/", "/restore1/", 1)
	err = thrifty.Create(t.Context(), &datathrift.Entry{Path: to, Kind: datathrift.Kind_FILE, Mode: 0o600})
	if err == nil {
		err = thrifty.Write(t.Context(), to, 0, want[:n])
	}
	if err != nil {
		t.Errorf("a right write by Thrift: %v", err)
	}
	if _, err := calls.Write(t.Context(), &datapb.WriteRequest{Path: to, Offset: 0, Data: want[1:100]}); status.Code(err) != codes.DataLoss {
		t.Errorf("a wrong write by gRPC: %v", err)
	}
	r.stop()
	err = <-r.ended
	rest := r.rest()
	assert.ErrorIs(t, err, exitDamaged)
	assert.Contains(t, rest, "bytes of the same file, ")
	assert.Contains(t, rest, "restore1: generation 1: DAMAGED (")
}

func TestServesOneRestoreAtAPath(t *testing.T) {
	err := once(t, strings.Fields("serve --listen 127.0.0.1:0 --grpc 127.0.0.1:0 --restore 1 --restore 1 "+
		"--size 1MiB --files 20 --directories 2")...)
	assert.ErrorContains(t, err, "restore1 is served already")
}

func TestServesOnlyWhatIsExpectedOfItsTrees(t *testing.T) {
	file := filepath.Join(t.TempDir(), "trees.yaml")
	text := `
hosts:
 - count: 2
   parameters: {size: 1MiB, files: 20, directories: 2}
expectations:
 - {generation: 1, restore_path: restored}
`
	require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
	for what, args := range map[string]string{
		"HTTP, by which nobody restores":    "",
		"a tree of which nothing is wanted": " --host host2 --grpc 127.0.0.1:0",
	} {
		if err := once(t, strings.Fields("serve --listen 127.0.0.1:0 --config "+file+args)...); err != nil {
			t.Errorf("%s: %v", what, err)
		}
	}
}

// An ordinary user cannot set owners, so no restore of what one generated can have them.
func TestExpectsWhatTheTreeHas(t *testing.T) {
	dir := t.TempDir()
	generate := command("generate", dir, "--no-owners", "--size", "1MiB", "--files", "20", "--directories", "2")
	generate.SetOut(io.Discard)
	require.NoError(t, generate.Execute())
	for _, c := range []struct {
		args []string
		want []string
	}{
		{nil, []string{"owners"}},
		{[]string{"--no-owners=false"}, nil}, // what the mount itself shows has owners
	} {
		var s serveSelection
		var o expect.Options
		fs := pflag.NewFlagSet("serve", pflag.ContinueOnError)
		s.bind(fs)
		bindExpect(fs, &o)
		require.NoError(t, fs.Parse(append([]string{"--tree", dir}, c.args...)))
		trees, _, err := s.trees()
		require.NoError(t, err)
		r, err := newRestore(trees, config.Expectation{Host: trees[0].name}, o)
		require.NoError(t, err)
		if skipped := r.Report().Skipped; !slices.Equal(skipped, c.want) {
			t.Errorf("with %q, not expected are %q, want %q", c.args, skipped, c.want)
		}
	}
}

// mountable skips where nothing can be mounted.
func mountable(t *testing.T) string {
	t.Helper()
	if os.Geteuid() != 0 {
		testenv.Skip(t, "root, to mount")
	}
	f, err := os.OpenFile("/dev/fuse", os.O_RDWR, 0)
	if err != nil {
		testenv.Skip(t, "FUSE: ", err)
	}
	f.Close()
	return t.TempDir()
}

// shell runs a script, as another process: this one serves the mount.
func shell(t *testing.T, dir, script string) {
	t.Helper()
	if out, err := exec.Command("sh", "-ec", `cd "$0"; `+script, dir).CombinedOutput(); err != nil {
		t.Errorf("%s: %v\n%s", script, err, out)
	}
}

func TestMountExpectsRestores(t *testing.T) {
	small := []string{"--size", "2MiB", "--files", "40", "--directories", "4"}
	dir := mountable(t)
	r := start(t, append([]string{"mount", dir, "--restore", "2", "--generations", "2"}, small...)...)
	shell(t, dir, `cp -a --sparse=always gen2/. restore2; grep -q '"damage": \[\]' restore2.report.json; cd /; umount "$0"`)
	err, rest := <-r.ended, r.rest()
	assert.NoError(t, err)
	assert.False(t, !strings.Contains(rest, "restore2: generation 2: ok: 40") && !strings.Contains(rest, "restore2: generation 2: ok: 41"),
		"err %v, rest %s", err, rest)
	// The same tree again, of which one file is left out and one is new: interrupted, not
	// unmounted.
	r = start(t, append([]string{"mount", dir, "--restore", "2", "--generations", "2"}, small...)...)
	shell(t, dir, `cp -a --sparse=always gen2/. restore2; f=$(find restore2 -type f | head -1); mv "$f" restore2/other`)
	r.stop()
	err = <-r.ended
	rest = r.rest()
	var status cli.ExitStatus
	assert.ErrorAs(t, err, &status)
	assert.Equal(t, exitDamaged, status)
	assert.Contains(t, rest, "missing: was not restored\n")
	assert.Contains(t, rest, "other: extra: ")
}

func TestExpectOfADirectory(t *testing.T) {
	dir := mountable(t)
	source := t.TempDir()
	small := []string{"--size", "2MiB", "--files", "40", "--directories", "4", "--directory-fanout", "2", "--generation", "1"}
	gen := start(t, append([]string{"expect", "--to", dir}, small...)...)
	gen.stop()
	<-gen.ended
	lines := strings.Split(gen.rest(), "\n")
	from, _, _ := strings.Cut(lines[0], ": ") // what is missing first is a directory
	r := start(t, append([]string{"mount", source, "--generations", "1"}, small[:8]...)...)
	e := start(t, append([]string{"expect", "--to", dir, "--from", from}, small...)...)
	shell(t, source, `cp -a --sparse=always "gen1/`+filepath.Base(from)+`/." `+dir)
	e.stop()
	err, rest := <-e.ended, e.rest()
	assert.NoError(t, err)
	assert.Contains(t, rest, ": generation 1: ok: ")
	r.stop()
	if err := <-r.ended; err != nil {
		t.Error(err)
	}
}
