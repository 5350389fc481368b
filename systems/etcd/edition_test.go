package etcd

import (
	"archive/zip"
	"bytes"
	"context"
	"debug/buildinfo"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/moby/sys/reexec"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/systems/internal/systemtest"
)

// prepare prepares the system with the flags given as "--name=value".
func prepare(t *testing.T, name string, flags ...string) (*reckon.Prepared, reckon.System, error) {
	t.Helper()
	s := systemtest.New(t, name, flags...)
	p, err := s.(reckon.Preparer).Prepare(t.Context(), new(bytes.Buffer))
	return p, s, err
}

// fakeEtcd returns a program that says it is the version, and knows no flag that is listed.
func fakeEtcd(t *testing.T, version string, unknown ...string) string {
	t.Helper()
	var refuse strings.Builder
	for _, u := range unknown {
		fmt.Fprintf(&refuse, "--%s=*) echo 'flag provided but not defined: -%s' >&2; exit 2;;\n", u, u)
	}
	return script(t, "for a; do case $a in\n"+refuse.String()+"esac; done\necho 'etcd Version: "+version+"'\n")
}

func script(t *testing.T, body string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "etcd")
	require.NoError(t, os.WriteFile(path, []byte("#!/bin/sh\n"+body), 0o755))
	return path
}

// A real etcd, which reckon's own binary is under the name that Command gives it, is asked and
// taken.
func TestPrepareTakesABinary(t *testing.T) {
	for _, try := range []struct{ system, flag string }{{"etcd@" + reexec.Self(), "--failure-timeout=1"}, {"etcd", "--etcd-binary=" + reexec.Self()}} {
		p, s, err := prepare(t, try.system, try.flag)
		require.NoError(t, err)
		assert.Equal(t, try.system, p.Arg, try.system)
		assert.Equal(t, reexec.Self(), p.Path, try.system)
		assert.True(t, strings.HasPrefix(p.Version, "3."), "%s: prepared %+v", try.system, p)
		assert.Len(t, p.SHA256, 64, try.system)
		assert.Empty(t, p.Renamed, try.system)
		version, err := s.(reckon.Versioner).Version()
		want := "etcd " + p.Version + ", " + p.Path
		assert.Equal(t, want, version, try.system)
		assert.NoError(t, err, try.system)
	}
	p, _, err := prepare(t, "etcd")
	assert.Nil(t, p, "the etcd that is built in: want nothing to do")
	assert.NoError(t, err, "the etcd that is built in: want nothing to do")
}

// A plan that is run again has the path of the earlier run, which may have been made in a virtual machine.
func TestPrepareForgetsTheEarlierRun(t *testing.T) {
	path := fakeEtcd(t, "3.6.1")
	for _, s := range []reckon.System{systemtest.New(t, "etcd@"+path), systemtest.New(t, "etcd", "--etcd-binary="+path)} {
		again := s.(reckon.Preparer)
		again.Use(reckon.Prepared{Path: "/usr/bin/system"})
		p, err := again.Prepare(t.Context(), new(bytes.Buffer))
		if assert.NoError(t, err) {
			assert.Equal(t, path, p.Path)
		}
	}
}

func TestPrepareRefusesWhatIsNoEtcd(t *testing.T) {
	plain := filepath.Join(t.TempDir(), "plain")
	require.NoError(t, os.WriteFile(plain, []byte("words"), 0o644))
	for path, want := range map[string]string{
		"/nowhere/etcd":                    "no such file or directory",
		plain:                              "permission denied",
		t.TempDir():                        "permission denied",
		script(t, "echo hello"):            `is not etcd: --version printed "hello"`,
		script(t, "echo sorry >&2; false"): `--version failed with exit status 1: "sorry"`,
		script(t, "true"):                  `--version printed ""`,
	} {
		_, _, err := prepare(t, "etcd@"+path)
		assert.ErrorContains(t, err, want, "%s: want one line with the path and %q", path, want)
		assert.ErrorContains(t, err, path, "%s: want one line with the path and %q", path, want)
		assert.NotContains(t, err.Error(), "\n", "%s: want one line with the path and %q", path, want)
	}
}

// What a version does not know is written as it knows it, or refused by name.
func TestPrepareMapsFlags(t *testing.T) {
	for _, c := range []struct {
		system  string
		unknown []string
		flags   []string
		renamed map[string]string
		wantErr string
	}{
		{system: "etcd"},
		{system: "etcd", unknown: []string{"experimental-max-learners"}, flags: []string{"experimental-max-learners=2"},
			renamed: map[string]string{"experimental-max-learners": "max-learners"}},
		{system: "etcd", unknown: []string{"max-learners"}, flags: []string{"max-learners=2"},
			renamed: map[string]string{"max-learners": "experimental-max-learners"}},
		{system: "etcd", unknown: []string{"xyzzy", "experimental-xyzzy"}, flags: []string{"xyzzy=2"}, wantErr: "has no flag --experimental-xyzzy, nor --xyzzy"},
		{system: "etcd", unknown: []string{"pre-vote"}, wantErr: "has no flag --pre-vote: use the system etcd-no-pre-vote"},
		{system: "etcd-no-pre-vote", unknown: []string{"pre-vote", "logger", "log-outputs"},
			renamed: map[string]string{"pre-vote": "", "logger": "", "log-outputs": "log-output"}},
		{system: "etcd", unknown: []string{"election-timeout"}, wantErr: "has no flag --election-timeout, which reckon needs"},
	} {
		var flags []string
		for _, f := range c.flags {
			flags = append(flags, "--etcd-flag="+f)
		}
		p, s, err := prepare(t, c.system+"@"+fakeEtcd(t, "3.1.4", c.unknown...), flags...)
		if c.wantErr != "" {
			assert.ErrorContains(t, err, "etcd 3.1.4 ", "%s without %v", c.system, c.unknown)
			assert.ErrorContains(t, err, c.wantErr, "%s without %v", c.system, c.unknown)
			continue
		}
		if err != nil || !maps.Equal(p.Renamed, c.renamed) {
			t.Errorf("%s without %v: %+v, %v; want %v", c.system, c.unknown, p, err, c.renamed)
			continue
		}
		one := reckon.Member{Name: "n1"}
		for _, a := range s.Command(one, []reckon.Member{one}).Args {
			name, _, _ := strings.Cut(strings.TrimPrefix(a, "--"), "=")
			if slices.Contains(c.unknown, name) {
				t.Errorf("%s without %v gets %s", c.system, c.unknown, a)
			}
		}
	}
}

// A value that etcd does not take is its own to refuse.
func TestPrepareRefusesValues(t *testing.T) {
	_, _, err := prepare(t, "etcd@"+reexec.Self(), "--etcd-flag=snapshot-count=many")
	assert.ErrorContains(t, err, `invalid value "many" for flag -snapshot-count`, "want etcd's own words")
}

func TestNoVersionRunsUnprepared(t *testing.T) {
	one := reckon.Member{Name: "n1"}
	c := systemtest.New(t, "etcd@v3.5.9").Command(one, []reckon.Member{one})
	_, err := os.Stat(c.Path)
	assert.NotEmpty(t, c.Path, "it would run %q", c.Path)
	assert.Error(t, err, "it would run %q", c.Path)
}

// proxy is a Go module proxy in a directory, with versions of etcd's server that do nothing but say
// which they are; the one in broken does not compile.
func proxy(t *testing.T, broken string, versions ...string) {
	t.Helper()
	dir := t.TempDir()
	at := filepath.Join(dir, filepath.FromSlash(etcdModule), "@v")
	require.NoError(t, os.MkdirAll(at, 0o755))
	write := func(name string, content []byte) {
		require.NoError(t, os.WriteFile(filepath.Join(at, name), content, 0o644))
	}
	write("list", []byte(strings.Join(versions, "\n")+"\n"))
	for _, v := range versions {
		source := fmt.Sprintf("package etcdmain\n\nfunc Main([]string) { println(%q) }\n", "etcd Version: "+strings.TrimPrefix(v, "v"))
		if v == broken {
			source = "package etcdmain\n\nfunc Main([]string) { undefinedHere() }\n"
		}
		gomod := "module " + etcdModule + "\n\ngo 1.21\n"
		var b bytes.Buffer
		z := zip.NewWriter(&b)
		for name, content := range map[string]string{"go.mod": gomod, "etcdmain/main.go": source} {
			w, err := z.Create(etcdModule + "@" + v + "/" + name)
			require.NoError(t, err)
			fmt.Fprint(w, content)
		}
		require.NoError(t, z.Close())
		write(v+".zip", b.Bytes())
		write(v+".mod", []byte(gomod))
		write(v+".info", fmt.Appendf(nil, `{"Version":%q}`, v))
	}
	goEnviron(t, dir)
}

// goEnviron points the Go toolchain to the proxy, and keeps what it fetches and reckon's cache out
// of the user's.
func goEnviron(t *testing.T, proxy string) {
	t.Helper()
	systemtest.EmptyCache(t)
	t.Setenv("GOPROXY", "file://"+proxy)
	t.Setenv("GOSUMDB", "off")
	t.Setenv("GOMODCACHE", t.TempDir())
	t.Cleanup(func() {
		if out, err := exec.Command("go", "clean", "-modcache").CombinedOutput(); err != nil { // its files are read-only
			t.Errorf("go clean -modcache: %v: %s", err, out)
		}
	})
}

// Several that want one version at once get one program, built once.
func TestBuildOnce(t *testing.T) {
	proxy(t, "", "v3.5.1", "v3.5.2", "v3.6.0-rc.0")
	var (
		wg    sync.WaitGroup
		said  [4]bytes.Buffer
		paths [4]string
	)
	for i := range paths {
		wg.Go(func() {
			exact, path, err := buildEtcd(t.Context(), "v3.5", &said[i])
			assert.NoError(t, err)
			assert.Equal(t, "v3.5.2", exact)
			paths[i] = path
		})
	}
	wg.Wait()
	built := 0
	for i := range paths {
		built += strings.Count(said[i].String(), "building etcd v3.5.2 with go")
		if paths[i] != paths[0] {
			t.Errorf("%s and %s", paths[i], paths[0])
		}
	}
	if built != 1 {
		t.Errorf("built %d times, want once", built)
	}
	p, _, err := prepare(t, "etcd@v3.5")
	require.NoError(t, err)
	assert.Equal(t, "etcd@v3.5.2", p.Arg)
	assert.Equal(t, "3.5.2", p.Version)
	assert.Equal(t, paths[0], p.Path)
	left, err := filepath.Glob(filepath.Join(filepath.Dir(filepath.Dir(paths[0])), "build-*"))
	assert.NoError(t, err, "left behind")
	assert.Empty(t, left, "left behind")
}

// The stand-in for etcd asks for Go 1.21. An earlier recipe has left another program in the cache.
func TestAReleaseIsBuiltWithTheDefaultsOfItsOwnGo(t *testing.T) {
	proxy(t, "", "v3.5.1")
	name := strings.Join([]string{"v3.5.1", runtime.Version(), runtime.GOOS, runtime.GOARCH}, "-")
	former := filepath.Join(os.Getenv("XDG_CACHE_HOME"), "reckon", "etcd", name)
	require.NoError(t, errors.Join(os.MkdirAll(former, 0o755), os.WriteFile(former+"/etcd", nil, 0o755)))
	_, path, err := buildEtcd(t.Context(), "v3.5.1", new(bytes.Buffer))
	require.NoError(t, err)
	info, err := buildinfo.ReadFile(path)
	require.NoError(t, err)
	for _, want := range []string{"-tags=http2legacy", "multipathtcp=0", "tlsmlkem=0", "containermaxprocs=0"} {
		if !strings.Contains(info.String(), want) {
			t.Errorf("got the build\n%s\nwant %s", info, want)
		}
	}
}

// Where nobody can be asked which patch of a minor is the newest, the newest that was built is
// taken, and that is said.
func TestBuildWithoutProxy(t *testing.T) {
	proxy(t, "", "v3.5.1", "v3.5.2", "v3.6.0")
	for _, v := range []string{"v3.5.2", "v3.5.1", "v3.6.0"} {
		_, _, err := buildEtcd(t.Context(), v, new(bytes.Buffer))
		require.NoError(t, err)
	}
	t.Setenv("GOPROXY", "off")
	var said bytes.Buffer
	exact, _, err := buildEtcd(t.Context(), "v3.5", &said)
	assert.NoError(t, err)
	assert.Equal(t, "v3.5.2", exact)
	assert.Contains(t, said.String(), "v3.5.2 is taken for etcd v3.5, as the newest that was built here")
	if _, _, err := buildEtcd(t.Context(), "v3.7", new(bytes.Buffer)); err == nil {
		t.Error("v3.7 was taken from nowhere")
	}
}

func TestBuildSaysWhatTheToolSays(t *testing.T) {
	proxy(t, "v3.5.2", "v3.5.1", "v3.5.2")
	for version, want := range map[string]string{
		"v3.5.2": "undefined: undefinedHere",
		"v3.5.9": "there is no etcd v3.5.9; there are v3.5.1, v3.5.2",
		"v3.6.1": "there is no etcd v3.6.1; there are v3.5",
		"v3.6":   "there is no release of etcd v3.6; there are v3.5",
	} {
		_, _, err := buildEtcd(t.Context(), version, new(bytes.Buffer))
		assert.ErrorContains(t, err, want, version)
	}
	kept, err := filepath.Glob(filepath.Join(os.Getenv("XDG_CACHE_HOME"), "reckon", "etcd", "*", "etcd"))
	assert.NoError(t, err, "what does not build was kept")
	assert.Empty(t, kept, "what does not build was kept")
}

func TestBuildNeedsAToolchain(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	_, _, err := prepare(t, "etcd@v3.5.9")
	assert.ErrorContains(t, err, "needs a Go toolchain", "want the lack, and the other way")
	assert.ErrorContains(t, err, "etcd@/", "want the lack, and the other way")
}

// A build that is broken off ends at once, with the compilers that it started, and leaves nothing
// half made.
func TestBuildEndsWithItsContext(t *testing.T) {
	bin := t.TempDir()
	begun := filepath.Join(t.TempDir(), "begun")
	slow := "#!/bin/sh\ncase $1 in env) echo go1.99;; list) echo /dev/null;; " +
		"build) echo half >etcd; sleep 1000 & touch " + begun + "; wait;; esac\n"
	require.NoError(t, os.WriteFile(filepath.Join(bin, "go"), []byte(slow), 0o755))
	t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	ended := make(chan error, 1)
	go func() {
		_, _, err := buildEtcd(ctx, "v3.5.1", new(bytes.Buffer))
		ended <- err
	}()
	for deadline := time.Now().Add(30 * time.Second); ; time.Sleep(5 * time.Millisecond) {
		if _, err := os.Stat(begun); err == nil {
			break
		} else if time.Now().After(deadline) {
			t.Fatal("it does not begin to build")
		}
	}
	cancel()
	select {
	case err := <-ended:
		if !errors.Is(err, context.Canceled) {
			t.Errorf("it ended with %v", err)
		}
	case <-time.After(30 * time.Second):
		t.Fatal("it does not end")
	}
	left, err := filepath.Glob(filepath.Join(os.Getenv("XDG_CACHE_HOME"), "reckon", "etcd", "*", "*"))
	assert.NoError(t, err, "left behind")
	assert.Empty(t, left, "left behind")
}

// etcd goes one minor version up or down at a time, and so do members.
func TestVersionsThatFollow(t *testing.T) {
	for _, c := range []struct {
		from, to string
		lower    bool
		want     string // of the error; "" is none
	}{
		{"3.5.21", "3.5.22", false, ""},
		{"3.5.21", "3.6.16", false, ""},
		{"3.5.21", "3.7.0", false, "want --to-version v3.6"},
		{"3.6.16", "3.5.21", false, "that is the fault downgrade"},
		{"3.7.3", "3.6.16", true, ""},
		{"3.7.3", "3.5.21", true, "want --to-version v3.6"},
		{"3.6.16", "3.6.14", true, "want --to-version v3.5"},
		{"main", "3.5.21", false, ""},
	} {
		member := func(version string) *etcd {
			return &etcd{edition: edition{path: "/etcd"}, program: reckon.Prepared{Path: "/etcd", Version: version}}
		}
		err := member(c.from).CanBecome(member(c.to), c.lower)
		if assert.Equal(t, c.want == "", err == nil, "from %s to %s, downgrade %v", c.from, c.to, c.lower) {
			assert.False(t, err != nil && !strings.Contains(err.Error(), c.want),
				"from %s to %s, downgrade %v: %v; want %q", c.from, c.to, c.lower, err, c.want)
		}
	}
}

// Members keep their flags when they are switched to the etcd that is built in, which must know them.
func TestFlagsOfTheVersionThatFollows(t *testing.T) {
	first := &etcd{edition: edition{path: "/etcd"}, program: reckon.Prepared{Path: "/etcd", Version: "3.6.16"}}
	for given, want := range map[string]string{
		"snapshot-count=100":                           "",
		"experimental-compact-hash-check-enabled=true": "no such flag",
		"discovery-token=abc":                          "reckon lists the members",
		"enable-v2=true":                               "no such flag",
	} {
		err := first.CanBecome(systemtest.New(t, "etcd", "--etcd-flag="+given), false)
		if assert.Equal(t, want == "", err == nil, given) {
			assert.False(t, err != nil && !strings.Contains(err.Error(), want), "%s: %v; want %q", given, err, want)
		}
	}
}

func TestFormerFlagBecomesAFeatureGate(t *testing.T) {
	_, s, err := prepare(t, "etcd@"+reexec.Self(),
		"--etcd-flag=experimental-initial-corrupt-check=true", "--etcd-flag=feature-gates=CompactHashCheck=true")
	args := s.Command(reckon.Member{}, nil).Args
	assert.NoError(t, err)
	assert.Contains(t, args, "--feature-gates=InitialCorruptCheck=true,CompactHashCheck=true")
}

func TestABuildMayPrintOtherLinesFirst(t *testing.T) {
	const warn = "echo 'warning: GOCOVERDIR not set' >&2; "
	got, err := etcdVersion(t.Context(), script(t, warn+"echo 'etcd Version: 3.7.5'"))
	assert.Equal(t, "3.7.5", got)
	assert.NoError(t, err)
	m := undefinedFlag.FindStringSubmatch("debug\nflag provided but not defined: -x\n")
	if assert.NotNil(t, m) {
		assert.Equal(t, "x", m[1])
	}
}
