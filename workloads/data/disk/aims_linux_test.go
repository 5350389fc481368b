package disk

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/workloads/data/stream"
)

const (
	benchBytes  = 256 << 20 // of the large file: it stays in the page cache
	benchFiles  = 4000      // small files of 4 KiB on average
	benchRounds = 5         // of which medians are taken; all things are measured in each round, side by side
)

// rates are what was measured, by name, a value a round.
type rates map[string][]float64

// measure notes how many units a second do does.
func (r rates) measure(b *testing.B, name string, units float64, do func() error) {
	b.Helper()
	begin := time.Now()
	err := do()
	require.NoError(b, err, name)
	r[name] = append(r[name], units/time.Since(begin).Seconds())
}

// median returns 0 for what was not measured.
func (r rates) median(name string) float64 {
	x := slices.Clone(r[name])
	if len(x) == 0 {
		return 0
	}
	slices.Sort(x)
	return x[len(x)/2]
}

// An aim is a row of the table: what is to be reached, and what was.
type aim struct {
	what   string
	bound  float64
	most   bool // the bound is an upper one
	unit   string
	got    float64 // 0 if it was not measured
	beside string  // what else the machine did in the same rounds
}

func (a aim) cells() []string {
	sign := "at least"
	met := a.got >= a.bound
	if a.most {
		sign = "at most"
		met = a.got <= a.bound
	}
	got := fmt.Sprintf("%.3g%s", a.got, a.unit)
	switch {
	case a.got == 0:
		got = "not measured"
	case !met:
		got += fmt.Sprintf(" (**want %s %g%s**)", sign, a.bound, a.unit)
	}
	return []string{a.what, got, a.beside}
}

// BenchmarkAims measures generated data beside bare calls, cp and fio, and prints what was
// reached, and what was aimed at where that was missed. It never fails for being slow.
func BenchmarkAims(b *testing.B) {
	r := rates{}
	dir := b.TempDir()
	large := newLargeFile(b, filepath.Join(dir, "large"))
	random := newRandomReads(b)
	mounted := newMounted(b)
	for range testenv.Sized(benchRounds, 1) {
		large.round(b, r)
		smallFiles(b, r, filepath.Join(dir, "small"))
		fio(b, r, dir)
		random.round(b, r)
		mounted.round(b, r)
	}
	t := human.NewMarkdownTable("", "measured", "details")
	for _, a := range aims(r) {
		t.AddRow(a.cells()...)
	}
	fmt.Printf("\n%s\n%s\n", t, machine(dir))
}

// aims returns the measured speeds, each with its target.
func aims(r rates) []aim {
	const gb, k, us = 1e9, 1e3, 1e-6
	generate := 9.0
	verify := 0.7 // by the standard library's AES
	if stream.Instructions() != "AES" {
		generate = 25
		verify = 1.5
	}
	ratio := func(name, to string) float64 {
		if r.median(to) == 0 {
			return 0
		}
		return r.median(name) / r.median(to)
	}
	each := func(name string) float64 { // in microseconds
		if r.median(name) == 0 {
			return 0
		}
		return 1 / r.median(name) / us
	}
	speeds := func(unit float64, name string, pairs ...string) string {
		all := []string{}
		for i := 0; i < len(pairs); i += 2 {
			all = append(all, fmt.Sprintf("%s %.3g", pairs[i], r.median(pairs[i+1])/unit))
		}
		return strings.Join(all, ", ") + " " + name
	}
	return []aim{
		{what: "generate to memory, one core", bound: generate, unit: " GB/s", got: r.median("generate") / gb,
			beside: speeds(gb, "GB/s", "comparing memory", "compare memory")},
		{what: "verify a file in the page cache, relative to fio's crc32c verify", bound: verify, unit: " ×", got: ratio("verify", "fio verify"),
			beside: speeds(gb, "GB/s", "reckon", "verify", "fio", "fio verify", "read alone", "read")},
		{what: "write a file, relative to fio with refilled buffers", bound: 1.2, unit: " ×", got: ratio("write generated", "fio write"),
			beside: speeds(gb, "GB/s", "reckon", "write generated", "fio", "fio write", "write alone", "write", "cp", "cp")},
		{what: "read 4 KiB at a random place of generation 100, nothing cached", bound: 1, most: true, unit: " µs", got: each("random")},
		{what: "find out how many names a file has, among 10⁹ files", bound: 50, most: true, unit: " ns", got: 1e3 * each("links")},
		{what: "memory to describe 10⁹ files, relative to 10³", bound: 1.1, most: true, unit: " ×", got: described(1e9) / described(1e3),
			beside: fmt.Sprintf("%.1f KiB", described(1e9)/1024)},
		{what: "create files of 4 KiB without syncing them, relative to a loop of open, write, close", bound: 0.85, unit: " ×", got: ratio("create", "create bare"),
			beside: speeds(k, "thousand/s", "reckon", "create", "the loop", "create bare")},
		{what: "verify them, relative to a loop of open, read, close", bound: 0.85, unit: " ×", got: ratio("verify small", "read bare"),
			beside: speeds(k, "thousand/s", "reckon", "verify small", "the loop", "read bare")},
		{what: "read a mounted file sequentially (O_DIRECT)", bound: 4, unit: " GB/s", got: r.median("mounted") / gb},
		{what: fmt.Sprintf("read 4 KiB of it at random (O_DIRECT), %d readers at once", mountReaders), bound: 50, unit: " thousand/s", got: r.median("mounted, random") / (4 << 10) / k},
	}
}

// machine says what it was measured on.
func machine(dir string) string {
	var u unix.Utsname
	var fs unix.Statfs_t
	model := "unknown processor"
	if text, err := os.ReadFile("/proc/cpuinfo"); err == nil {
		if _, after, ok := strings.Cut(string(text), "model name\t: "); ok {
			model, _, _ = strings.Cut(after, "\n")
		}
	}
	if unix.Uname(&u) != nil || unix.Statfs(dir, &fs) != nil {
		return model
	}
	kind := map[int64]string{unix.EXT4_SUPER_MAGIC: "ext4", unix.TMPFS_MAGIC: "tmpfs", unix.XFS_SUPER_MAGIC: "XFS", unix.BTRFS_SUPER_MAGIC: "btrfs"}[fs.Type]
	kernel, _, _ := strings.Cut(unix.ByteSliceToString(u.Release[:]), "-")
	load, _ := os.ReadFile("/proc/loadavg") // without it the line ends earlier
	return fmt.Sprintf("Medians of %d rounds on %d cores (%s, %s), Linux %s, %s, load %.4s.", testenv.Sized(benchRounds, 1),
		runtime.NumCPU(), model, stream.Instructions(), kernel, kind, load)
}
