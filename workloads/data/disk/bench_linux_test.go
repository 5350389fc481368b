package disk

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/workloads/data/damage"
	"github.com/reckon-bench/reckon/workloads/data/stream"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// A largeFile is one that is written and read again and again.
type largeFile struct {
	path        string
	v           *stream.View
	reader      *comparer
	buf, memory []byte
}

func newLargeFile(b *testing.B, path string) *largeFile {
	c, err := stream.New(stream.Options{Seed: 1})
	require.NoError(b, err)
	l := &largeFile{path, c.Stream(1, benchBytes).At(0), newComparer(damage.NewTracer()), make([]byte, bufferSize), bytes.Repeat([]byte{1}, bufferSize)}
	copy(l.buf, l.memory) // touched before it is measured
	return l
}

func (l *largeFile) round(b *testing.B, r rates) {
	f, err := os.Create(l.path)
	require.NoError(b, err)
	defer f.Close()
	chunks := func(do func(off int64) error) func() error {
		return func() error {
			for off := int64(0); off < benchBytes; off += bufferSize {
				if err := do(off); err != nil {
					return err
				}
			}
			return nil
		}
	}
	r.measure(b, "compare memory", benchBytes, chunks(func(int64) error {
		if !bytes.Equal(l.buf, l.memory) {
			copy(l.buf, l.memory)
		}
		return nil
	}))
	r.measure(b, "generate", benchBytes, chunks(func(off int64) error { _, err := l.v.ReadAt(l.buf, off); return err }))
	write := chunks(func(off int64) error { _, err := f.WriteAt(l.buf, off); return err })
	require.NoError(b, write()) // pages that are there, as where a file is written again
	r.measure(b, "write", benchBytes, write)
	r.measure(b, "write generated", benchBytes, func() error { return writeRange(int(f.Fd()), l.buf, l.v, 0, benchBytes) })
	r.measure(b, "cp", benchBytes, func() error { return exec.Command("cp", "--reflink=never", l.path, l.path+".copy").Run() })
	r.measure(b, "read", benchBytes, chunks(func(off int64) error { _, err := f.ReadAt(l.buf, off); return err }))
	r.measure(b, "verify", benchBytes, func() error {
		l.reader.file.Cached = true
		l.reader.file.Reset(int(f.Fd()), benchBytes)
		_, err := l.reader.compare(l.v, benchBytes)
		if len(l.reader.wrong) > 0 {
			return fmt.Errorf("%d places are wrong", len(l.reader.wrong))
		}
		return err
	})
}

// smallFiles makes and verifies files of 4 KiB on average, one at a time, beside a loop of bare calls.
func smallFiles(b *testing.B, r rates, dir string) {
	t, err := tree.New(tree.Spec{Seed: 3, Files: benchFiles, Size: benchFiles * 4 << 10, Change: stream.DrawRateOf(0.05)}, 0)
	require.NoError(b, err)
	v, err := t.At(0)
	require.NoError(b, err)
	bare := dir + ".bare"
	ours := dir + ".ours"
	for _, d := range []string{bare, ours} {
		require.NoError(b, os.RemoveAll(d))
	}
	require.NoError(b, os.Mkdir(bare, 0o755))
	block := make([]byte, 4<<10)
	name := func(i int) string { return filepath.Join(bare, strconv.Itoa(i)) }
	loop := func(do func(i int) error) func() error {
		return func() error {
			for i := range benchFiles {
				if err := do(i); err != nil {
					return err
				}
			}
			return nil
		}
	}
	o := Options{Workers: 1, NoOwners: true}
	unix.Sync() // so that what was written before is not written meanwhile
	r.measure(b, "create bare", benchFiles, loop(func(i int) error { return os.WriteFile(name(i), block, 0o644) }))
	w := prepared(b, ours, v, o)
	unix.Sync()
	r.measure(b, "create", benchFiles, func() error { return w.runPasses(context.Background()) })
	unix.Close(w.root)
	require.NoError(b, Generate(context.Background(), ours, v, o)) // finds all of it done, and labels it
	r.measure(b, "read bare", benchFiles, loop(func(i int) error { _, err := os.ReadFile(name(i)); return err }))
	r.measure(b, "verify small", benchFiles, func() error {
		o.Cached = true // like the loop that it is compared with
		report, err := Verify(context.Background(), ours, v, o)
		if err == nil && !report.OK() {
			err = fmt.Errorf("%v", report.Damage[0])
		}
		return err
	})
}

// prepared is what Generate writes an empty directory with.
func prepared(b *testing.B, dir string, v *tree.View, o Options) *writer {
	b.Helper()
	l, err := Prepare(dir, v.Tree().Spec, v.Generation(), o)
	require.NoError(b, err)
	l.Writing = v.Generation()
	require.NoError(b, l.write(dir))
	w := &writer{dir: dir, label: l, new: v, opts: o}
	w.root, err = unix.Open(dir, unix.O_RDONLY|unix.O_DIRECTORY|unix.O_CLOEXEC, 0)
	require.NoError(b, err)
	return w
}

// bandwidth is where fio's terse output, version 3, has KiB/s.
var bandwidth = regexp.MustCompile(`(READ|WRITE): bw=[^(]*\(([0-9.]+)([kMG]B)/s\)`)

// fioIn runs fio in the directory, since it leaves a file where it runs.
func fioIn(dir string, args ...string) ([]byte, error) {
	cmd := exec.Command("fio", args...)
	cmd.Dir = dir
	return cmd.CombinedOutput()
}

// runFio notes how many bytes a second fio reads or writes, where it is installed.
func runFio(b *testing.B, r rates, name, kind, path string, args ...string) {
	b.Helper()
	if _, err := exec.LookPath("fio"); err != nil {
		return
	}
	args = append([]string{"--name=x", "--filename=" + path, "--bs=1M", "--ioengine=psync", "--size=" + strconv.Itoa(benchBytes), "--fallocate=none"}, args...)
	out, err := fioIn(b.TempDir(), args...)
	require.NoError(b, err, "fio: %v\n%s", err, out)
	for _, m := range bandwidth.FindAllSubmatch(out, -1) {
		if string(m[1]) != kind {
			continue
		}
		x, err := strconv.ParseFloat(string(m[2]), 64)
		require.NoError(b, err)
		r[name] = append(r[name], x*map[string]float64{"kB": 1e3, "MB": 1e6, "GB": 1e9}[string(m[3])])
	}
}

// fio measures fio at the same file size.
func fio(b *testing.B, r rates, dir string) {
	path := filepath.Join(dir, "fio")
	runFio(b, r, "fio write", "WRITE", path, "--rw=write", "--refill_buffers")
	runFio(b, r, "fio write, with checksums", "WRITE", path, "--rw=write", "--verify=crc32c", "--do_verify=0")
	runFio(b, r, "fio verify", "READ", path, "--rw=read", "--verify=crc32c", "--verify_only=0")
}
