package faults

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/worker"
)

// corrupt-data damages an acknowledged tree at rest, without the workers' knowledge. It tests the verification itself:
// a run that does not report the damage has verified nothing.
func init() {
	register(reckon.Word[reckon.Fault]{
		Name:    "corrupt-data",
		Summary: "damage the files that a worker has verified",
		Group:   reckon.DiskFaults,
		Traits:  reckon.Instant | reckon.Irreversible | reckon.DamagesTree,
		Doc: "a random worker's verified tree is damaged as --corrupt says. The next verify pass must report " +
			"the damage",
		Source: "silent damage to data at rest, as Jepsen's and ZFS's fault injectors do it",
		New: func(fs *pflag.FlagSet) reckon.Fault {
			c := &corruptData{}
			flags.ChoiceVar(fs, &c.kind, "corrupt", drawnKind, append([]string{drawnKind}, damages...),
				"how to damage the tree; drawn picks one of the others by the seed")
			return c
		},
	})
}

type corruptData struct{ kind string }

const (
	drawnKind = "drawn"
	lostWrite = "lose" // restores what the last generate overwrote
)

var damages = []string{"flip", "truncate", "delete", "swap", "add", "misplace", lostWrite}

var _ reckon.Describer[reckon.FaultInfo] = (*corruptData)(nil)

func (*corruptData) Info() reckon.FaultInfo { return reckon.FaultInfo{Only: reckon.RealOnly} }

var _ reckon.Validator = (*corruptData)(nil)

func (c *corruptData) Validate(s reckon.Setting) error {
	if err := requireWorkers(s, c); err != nil || c.kind != lostWrite {
		return err
	}
	if err := requireWritingWorkers(s); err != nil {
		return fmt.Errorf("--corrupt %s: %w", lostWrite, err)
	}
	return nil
}

var _ reckon.Trialer = (*corruptData)(nil)

func (*corruptData) Trial() reckon.Trial {
	return reckon.Trial{Workload: "uniform,kibishii", Flags: map[string][]string{"number-clients": {"2"}}, Invalid: true}
}

func (c *corruptData) Strikes(s reckon.Setting, rng *rand.Rand) []reckon.Strike {
	at := s.Duration / 3
	from, to := s.Window(at, at) // the damage lasts
	pickWorker := drawWorker(rng)
	kinds := slices.DeleteFunc(slices.Clone(damages), func(kind string) bool {
		return kind == lostWrite && s.GeneratesOnce
	})
	d := damage{
		kind: kinds[rng.IntN(len(kinds))], file: rng.Uint64(), place: rng.Uint64(), bit: rng.UintN(8),
		before: map[string][]byte{},
	}
	if c.kind != drawnKind {
		d.kind = c.kind
	}
	apply := func(ctx context.Context, cluster reckon.Cluster) (reckon.Injection, error) {
		w, err := pickWorker(cluster)
		if err != nil {
			return reckon.Injection{}, err
		}
		if d.kind == lostWrite {
			if err := w.AtRest(ctx, d.saveContents); err != nil {
				return reckon.Injection{}, err
			}
		}
		var detail string
		err = w.AtRest(ctx, func(tree string) (evidence string, err error) {
			detail, evidence, err = d.apply(tree, w)
			return evidence, err
		})
		return reckon.Injection{Detail: detail, Heal: nothingToHeal}, err
	}
	return []reckon.Strike{{From: from, To: to, Name: "damage a worker's tree: " + d.kind, Inject: apply}}
}

// damage describes how to damage a tree. file and place are random numbers, taken modulo the number of files and the
// file's size.
type damage struct {
	kind        string
	file, place uint64
	bit         uint

	before map[string][]byte // earlier contents by path, which loseWrite restores
}

// apply damages the tree and reads it back. detail describes the damage, and evidence the observation that confirms it.
func (d damage) apply(tree string, w worker.Worker) (detail, evidence string, err error) {
	files, err := listFiles(tree)
	if err != nil {
		return "", "", err
	}
	if len(files) == 0 {
		return "", "", fmt.Errorf("the tree of %s holds no file to damage", w.Name())
	}
	path := files[d.file%uint64(len(files))]
	switch name := describeWorkerPath(path, w); d.kind {
	case "flip":
		return d.flip(filepath.Join(tree, path), name)
	case "truncate":
		return d.truncate(filepath.Join(tree, path), name)
	case "delete":
		return d.remove(filepath.Join(tree, path), name)
	case "swap":
		if len(files) < 2 {
			return "", "", fmt.Errorf("the tree of %s holds one file, which cannot be swapped with another", w.Name())
		}
		other := files[(d.file+1+d.place%uint64(len(files)-1))%uint64(len(files))]
		return d.swap(filepath.Join(tree, path), filepath.Join(tree, other), name, describeWorkerPath(other, w))
	case "misplace":
		return d.misplace(tree, files, w)
	case lostWrite:
		return d.loseWrite(tree, files, w)
	default:
		stray := path + "-stray"
		return d.add(filepath.Join(tree, stray), describeWorkerPath(stray, w))
	}
}

// listFiles returns the regular files of the tree, sorted by name. It skips hidden files, in which workers keep their
// own state.
func listFiles(tree string) (files []string, err error) {
	err = filepath.WalkDir(tree, func(path string, e fs.DirEntry, err error) error {
		if err != nil || !e.Type().IsRegular() || strings.HasPrefix(e.Name(), ".") {
			return err
		}
		relative, err := filepath.Rel(tree, path)
		files = append(files, relative)
		return err
	})
	return files, err
}

// offsetIn returns the offset at which to damage the file.
func (d damage) offsetIn(path string) (int64, error) {
	info, err := os.Stat(path)
	if err != nil {
		return 0, err
	}
	if info.Size() == 0 {
		return 0, fmt.Errorf("%s is empty: there is no byte to damage", path)
	}
	return int64(d.place % uint64(info.Size())), nil
}

func (d damage) flip(path, name string) (detail, evidence string, err error) {
	at, err := d.offsetIn(path)
	if err != nil {
		return "", "", err
	}
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return "", "", err
	}
	defer f.Close()
	var before, after [1]byte
	if _, err := f.ReadAt(before[:], at); err != nil {
		return "", "", err
	}
	flipped := before[0] ^ (1 << d.bit)
	if err := keepModTime(path, func() error { _, err := f.WriteAt([]byte{flipped}, at); return err }); err != nil {
		return "", "", err
	}
	if _, err := f.ReadAt(after[:], at); err != nil {
		return "", "", err
	}
	if after[0] != flipped {
		return "", "", fmt.Errorf("byte %d of %s is still %#02x", at, name, after[0])
	}
	detail = fmt.Sprintf("flipped bit %d of byte %d of %s", d.bit, at, name)
	evidence = fmt.Sprintf("byte %d of %s was %#02x and reads %#02x", at, name, before[0], after[0])
	return detail, evidence, nil
}

func (d damage) truncate(path, name string) (detail, evidence string, err error) {
	size, err := d.offsetIn(path)
	if err != nil {
		return "", "", err
	}
	before, err := os.Stat(path)
	if err != nil {
		return "", "", err
	}
	if err := keepModTime(path, func() error { return os.Truncate(path, size) }); err != nil {
		return "", "", err
	}
	after, err := os.Stat(path)
	if err != nil {
		return "", "", err
	}
	if after.Size() != size {
		return "", "", fmt.Errorf("%s still has %d bytes", name, after.Size())
	}
	detail = fmt.Sprintf("truncated %s to %d bytes", name, size)
	evidence = fmt.Sprintf("%s had %d bytes and has %d", name, before.Size(), after.Size())
	return detail, evidence, nil
}

func (d damage) remove(path, name string) (detail, evidence string, err error) {
	if err := os.Remove(path); err != nil {
		return "", "", err
	}
	if _, err := os.Lstat(path); !errors.Is(err, fs.ErrNotExist) {
		return "", "", fmt.Errorf("%s is still there", name)
	}
	return "deleted " + name, name + " is gone", nil
}

// swap exchanges the names of two files.
func (d damage) swap(a, b, nameA, nameB string) (detail, evidence string, err error) {
	oldA, err := os.ReadFile(a)
	if err != nil {
		return "", "", err
	}
	oldB, err := os.ReadFile(b)
	if err != nil {
		return "", "", err
	}
	if bytes.Equal(oldA, oldB) {
		return "", "", fmt.Errorf("%s and %s hold the same: to swap them is no damage", nameA, nameB)
	}
	aside := a + "-aside"
	for _, move := range [][2]string{{a, aside}, {b, a}, {aside, b}} {
		if err := os.Rename(move[0], move[1]); err != nil {
			return "", "", err
		}
	}
	newA, err := os.ReadFile(a)
	if err != nil {
		return "", "", err
	}
	newB, err := os.ReadFile(b)
	if err != nil {
		return "", "", err
	}
	if !bytes.Equal(newA, oldB) || !bytes.Equal(newB, oldA) {
		return "", "", fmt.Errorf("%s and %s did not change places", nameA, nameB)
	}
	detail = fmt.Sprintf("swapped %s with %s", nameA, nameB)
	evidence = fmt.Sprintf("each of %s and %s reads as the other did", nameA, nameB)
	return detail, evidence, nil
}

func (d damage) add(path, name string) (detail, evidence string, err error) {
	content := fmt.Appendf(nil, "%016x", d.place)
	if err := os.WriteFile(path, content, 0o666); err != nil {
		return "", "", err
	}
	readBack, err := os.ReadFile(path)
	if err != nil {
		return "", "", err
	}
	if !bytes.Equal(readBack, content) {
		return "", "", fmt.Errorf("%s does not hold what was written", name)
	}
	return "added " + name, fmt.Sprintf("%s is there, with %d bytes", name, len(readBack)), nil
}
