package host_test

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/moby/sys/reexec"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/machine/hosttest"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

func init() {
	// A scribe prints who it is and what the files hold, and then overwrites them.
	reexec.Register("test-scribe", func() {
		fmt.Println(os.Getuid(), os.Environ())
		for _, path := range os.Args[1:] {
			text, _ := os.ReadFile(path)
			fmt.Printf("%q %t\n", text, os.WriteFile(path, []byte("new"), 0o644) == nil)
		}
	})
}

// newRoot returns a root with the user store, in which this test's binary runs also if it is linked dynamically.
func newRoot(t *testing.T) (root string, libraries []string) {
	t.Helper()
	root = filepath.Join(t.TempDir(), "a:b,c")
	files := map[string]string{"etc/passwd": "store:x:77:78::/:/bin/sh\n", "etc/motd": "old", "run/keep": ""}
	for name, text := range files {
		write(t, filepath.Join(root, name), text)
	}
	require.NoError(t, os.Symlink("/run", filepath.Join(root, "var")))
	return root, []string{"/lib", "/lib64"}
}

func write(t *testing.T, path, text string) {
	t.Helper()
	require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
	require.NoError(t, os.WriteFile(path, []byte(text), 0o644))
}

// contents returns the names in the directory, each with its file's text.
func contents(root string) (all []string) {
	_ = filepath.WalkDir(root, func(path string, _ fs.DirEntry, _ error) error {
		text, _ := os.ReadFile(path)
		all = append(all, path+" "+string(text))
		return nil
	})
	return all
}

func TestProcessInARootChangesOnlyWhatIsShared(t *testing.T) {
	h := newHost(t, "n1")
	root, libraries := newRoot(t)
	data := t.TempDir()
	outside := t.TempDir()
	shared := outside + "/here/../shared"
	hidden := outside + "/hidden"
	write(t, outside+"/here/keep", "")
	write(t, shared, "shared")
	write(t, hidden, "hidden")
	before := contents(root)
	mounts := hosttest.Mounts(t)
	for _, want := range []string{
		`77 [A=b] "old" true "" true "" true "" true "" true "shared" true "" true`,
		`77 [A=b] "old" true "" true "" true "" true "new" true "new" true "" true`,
	} {
		var said strings.Builder
		p, err := h.Start(host.Command{
			Args: []string{"test-scribe", "/etc/motd", "/var/keep", "/tmp/x", "/dev/shm/x", "data", shared, hidden},
			Root: root, Shared: append(libraries, shared, "/var/none"), Dir: data, User: "store", Env: []string{"A=b"},
			Stdout: &said, Stderr: &said,
		})
		require.NoError(t, err)
		err = p.Err()
		assert.NoError(t, err)
		assert.Equal(t, want, strings.Join(strings.Fields(said.String()), " "))
	}
	if after := contents(root); !slices.Equal(before, after) {
		t.Errorf("the root had %q, and has %q", before, after)
	}
	if now := hosttest.Mounts(t); now != mounts {
		t.Errorf("mounts were\n%s\nand are\n%s", mounts, now)
	}
	// The host's other processes are not in the root, and neither are they after a start that failed.
	if _, err := h.Start(host.Command{Path: "/none", Args: []string{"none"}, Root: root}); err == nil {
		t.Error("a program that is not there was started")
	}
	var text []byte
	err := h.Do(func() (err error) { text, err = os.ReadFile(hidden); return err })
	assert.NoError(t, err)
	assert.Equal(t, "hidden", string(text))
}

func runScribe(t *testing.T, h *host.Host, c host.Command, paths ...string) string {
	t.Helper()
	var out strings.Builder
	c.Args = append([]string{"test-scribe"}, paths...)
	c.Stdout = &out
	c.Stderr = &out
	p, err := h.Start(c)
	require.NoError(t, err)
	if err := p.Err(); err != nil {
		t.Fatal(err, out.String())
	}
	return strings.Join(strings.Fields(out.String()), " ")
}

func TestUserOfARootCanUseItsOwnFiles(t *testing.T) {
	h := newHost(t, "n1")
	root, libraries := newRoot(t)
	write(t, root+"/etc/store/conf", "own")
	write(t, root+"/etc/other/conf", "foreign")
	for path, owner := range map[string]int{"/etc/store": 77, "/etc/store/conf": 77, "/etc/other": 79} {
		if err := errors.Join(os.Chmod(root+path, 0o700), os.Chown(root+path, owner, 78)); err != nil {
			testenv.Skip(t, "files of other users:", err)
		}
	}
	for _, user := range []string{"store", "77", "77:5"} {
		c := host.Command{Root: root, Shared: libraries, User: user}
		got := runScribe(t, h, c, "/etc/store/conf", "/etc/store/pid", "/etc/other/conf")
		if want := `77 [] "own" true "" true "" false`; got != want {
			t.Errorf("user %s: got %s, want %s", user, got, want)
		}
	}
	info, err := os.Stat(root + "/etc/store/conf")
	if assert.NoError(t, err, "the owner in the root itself has changed") {
		assert.Equal(t, uint32(77), info.Sys().(*syscall.Stat_t).Uid, "the owner in the root itself has changed")
	}
}

func TestContainerKeepsItsWritesAndLeavesItsSourcesUnchanged(t *testing.T) {
	h := newHost(t, "n1")
	image, libraries := newRoot(t)
	source := filepath.Join(t.TempDir(), "a:b,c")
	outside := t.TempDir()
	write(t, source+"/data", "old")
	require.NoError(t, os.Symlink(outside, source+"/link"))
	all := func() []string { return slices.Concat(contents(image), contents(source), contents(outside)) }
	before := all()
	layers, err := host.NewLayers(t.TempDir())
	require.NoError(t, err)
	defer layers.Close()
	root, rootErr := layers.CopyOnWrite(image)
	dir, dirErr := layers.CopyOnWrite(source)
	file, fileErr := layers.CopyOnWrite(source + "/data")
	require.NoError(t, errors.Join(rootErr, dirErr, fileErr))
	c := host.Command{Root: root, Shared: libraries, Container: &reckon.Container{
		Hostname: "web", WorkDir: "/srv/new", Mounts: []reckon.Mount{
			{Source: dir, Target: "/srv/dir"}, {Source: file, Target: "/srv/dir/link/file"},
			{Source: dir, Target: "/ro", ReadOnly: true},
		},
	}}
	for _, want := range []string{
		`0 [] "old" false "old" true "old" true "old" true`,
		`0 [] "new" false "new" true "new" true "new" true`,
	} {
		if got := runScribe(t, h, c, "/ro/data", "../dir/data", "../dir/link/file", "/etc/motd"); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	if after := all(); !slices.Equal(before, after) {
		t.Errorf("the sources had %q, and have %q", before, after)
	}
	var name string
	err = h.Do(func() (err error) { name, err = os.Hostname(); return err })
	assert.NoError(t, err, "outside the container, the host name is %q, %v", name, err)
	assert.NotEqual(t, "web", name, "outside the container, the host name is %q, %v", name, err)
}

func TestRootIsTried(t *testing.T) {
	hosttest.Need(t)
	root, _ := newRoot(t)
	if err := host.TryRoot(root); err != nil {
		t.Error(err)
	}
	err := host.TryRoot(root + "/etc/motd")
	if assert.Error(t, err) {
		assert.True(t, strings.HasPrefix(err.Error(), "enter the root "), "a file is entered with %v", err)
	}
}
