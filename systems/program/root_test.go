package program

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
	"io"
	"net/netip"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/machine/rootfs"
	"github.com/reckon-bench/reckon/systems/internal/systemtest"
)

// elfFor returns the smallest file that is read as a program for the machine.
func elfFor(m elf.Machine) string {
	h := elf.Header64{Type: uint16(elf.ET_EXEC), Machine: uint16(m), Version: 1}
	copy(h.Ident[:], elf.ELFMAG+"\x02\x01\x01")
	var b bytes.Buffer
	_ = binary.Write(&b, binary.LittleEndian, h)
	return b.String()
}

// rootedStore returns the file of a description with these further keys, beside which are member.sh and a root.
func rootedStore(t *testing.T, keys string) (file, root string) {
	t.Helper()
	dir, err := filepath.EvalSymlinks(t.TempDir())
	require.NoError(t, err)
	native := elf.EM_X86_64
	if runtime.GOARCH == "arm64" {
		native = elf.EM_AARCH64
	}
	for name, text := range map[string]string{
		"kv.yaml": keys + "\nclient: [sh]\ntarget: '{addr}:1'\n", "member.sh": "#!/bin/sh\n",
		"root/opt/kv": elfFor(native), "root/opt/foreign": elfFor(elf.EM_RISCV),
		"root/opt/script": "#! /opt/foreign -x\n", "root/opt/orphan": "#!/bin/sh\n",
		"root/usr/bin/keep": "", "root/etc/passwd": "store:x:77:77::/:/bin/sh\n",
	} {
		path := filepath.Join(dir, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
		require.NoError(t, os.WriteFile(path, []byte(text), 0o755))
	}
	require.NoError(t, os.Symlink("/opt/kv", dir+"/root/usr/bin/kv")) // which leads nowhere on the machine
	return dir + "/kv.yaml", dir + "/root"
}

// Members run in the root also where the plan is read from its record.
func TestProgramRunsInItsRoot(t *testing.T) {
	file, root := rootedStore(t, "root: root\nuser: store\nneeds: {kv: kv, /opt/kv: kv}\nshare: ['{name}.conf', certs]\n"+
		"command: [kv, '--script={here}/member.sh']\nenvironment: {HOME: '{dir}'}")
	first := systemtest.New(t, "program", "--program="+file).(*program)
	found, err := first.Prepare(t.Context(), io.Discard)
	require.NoError(t, err)
	p := systemtest.New(t, "program", "--program="+first.description.String()).(*program)
	p.Use(*found)
	m := reckon.Member{Name: "n2", Addr: netip.MustParseAddr("10.1.0.2"), Dir: "/data"}
	c := p.Command(m, []reckon.Member{m})
	here := filepath.Dir(file)
	assert.Equal(t, root, c.Root)
	assert.Equal(t, "/usr/bin/kv", c.Path)
	assert.Equal(t, "store", c.User)
	assert.Equal(t, []string{here + "/n2.conf", here + "/certs", here + "/member.sh"}, c.Shared)
	assert.True(t, slices.Equal(c.Env, append(rootfs.FS{Root: root}.Environment(), "HOME=/data")), "got %+v", c)
	if version, _ := p.Version(); version != "kv in root" {
		t.Errorf("the version is %q", version)
	}
}

func TestWhatARootLacksIsNamed(t *testing.T) {
	for _, c := range []struct{ keys, want string }{
		{"command: ['{here}/member.sh']", ""},
		{"command: [sh]", "--program: command: ROOT has no program sh; want "},
		{"command: [/etc]", "--program: command: ROOT has no program /etc; want "},
		{"command: [/opt/foreign]", "--program: command: /opt/foreign in ROOT is for riscv; want a root for " + runtime.GOARCH},
		{"command: [/opt/script]", "--program: command: /opt/foreign in ROOT is for riscv; "},
		{"command: [/opt/orphan]", "--program: command: ROOT has no /bin/sh, which runs /opt/orphan"},
		{"command: [kv]\nuser: root", "--program: user: ROOT has no user root; "},
		{"command: [kv]\nneeds: {/bin/sh: dash}", "the store needs /bin/sh in ROOT: apt-get install dash there"},
	} {
		file, root := rootedStore(t, c.keys)
		got := ""
		if _, err := systemtest.New(t, "program", "--program="+file, "--program-root="+root).(*program).Prepare(t.Context(), io.Discard); err != nil {
			got = strings.ReplaceAll(err.Error(), root, "ROOT")
		}
		assert.True(t, strings.HasPrefix(got, c.want), "%s: %q, want %q", c.keys, got, c.want)
		assert.False(t, got != "" && c.want == "", "%s: %q, want %q", c.keys, got, c.want)
	}
	file, root := rootedStore(t, "command: [kv]")
	for _, dir := range []string{root + "/none", root + "/opt/kv", "/"} {
		_, err := systemtest.New(t, "program", "--program="+file, "--program-root="+dir).(*program).Prepare(t.Context(), io.Discard)
		assert.ErrorContains(t, err, "; want a readable directory", dir)
	}
	p := systemtest.New(t, "program", "--program="+file, "--program-root="+root, "--program-image=kv").(*program)
	if err := p.Validate(reckon.Setting{}); err == nil {
		t.Error("a root and an image are accepted together")
	}
}
