package filetree

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/workloads/data/damage"
	"github.com/reckon-bench/reckon/workloads/data/disk"
	"github.com/reckon-bench/reckon/workloads/data/tree"
	"github.com/reckon-bench/reckon/workloads/kibishii"
)

// A fileTree is the content of one worker. Pass 1 generates a tree, and each later pass advances it by one generation.
// After the last generation, a new tree begins with the next seed.
type fileTree struct {
	Spec        tree.Spec
	Generations int
}

// viewAfter returns what the worker's root should hold after the pass.
func (f *fileTree) viewAfter(pass int32) (*tree.View, error) {
	if pass < 1 {
		return nil, fmt.Errorf("pass %d: must be at least 1", pass)
	}
	n := int(pass - 1)
	s := f.Spec
	s.Seed += uint64(n / f.Generations)
	t, err := tree.New(s, n%f.Generations)
	if err != nil {
		return nil, err
	}
	return t.At(n % f.Generations)
}

// RemovedBetween reports whether a worker removes the tree of one pass in order to generate the later one.
func (f *fileTree) RemovedBetween(pass, later int32) bool {
	return int(pass-1)/f.Generations != int(later-1)/f.Generations
}

// RunCommand generates or verifies the tree for a pass. It implements workloads.WorkerContent.
func (f *fileTree) RunCommand(
	ctx context.Context, cmd kibishii.Command, root string, s kibishii.Spec, o kibishii.Options,
) (r kibishii.Result, err error) {
	r.Cmd = cmd
	v, err := f.viewAfter(s.Pass)
	switch {
	case err != nil:
	case cmd == kibishii.CmdVerify:
		err = verifyTree(ctx, root, v, o.Snapshot, &r)
	default:
		if err = generateTree(ctx, root, v); err == nil {
			t := v.Totals()
			r.GeneratedFiles = t.Files
			r.GeneratedDirs = t.Directories
			r.Bytes = t.Bytes
		}
	}
	r.Completed = true
	r.CompletedTime = time.Now().UTC().Format(time.UnixDate)
	if err != nil {
		r.Error = err.Error()
	}
	return r, err
}

// treeOptions leave file owners unchanged, because a user namespace may have only one user.
var treeOptions = disk.Options{NoOwners: true}

// generateTree updates root to match the view. It may advance several generations, because a worker that was away has
// missed some.
func generateTree(ctx context.Context, root string, v *tree.View) error {
	label, err := disk.ReadLabel(root)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err == nil && label.Spec.Seed != v.Tree().Spec.Seed {
		if err := removeTree(root); err != nil {
			return fmt.Errorf("remove the tree before: %w", err)
		}
	}
	if err != nil || label.Spec.Seed != v.Tree().Spec.Seed || label.Generation < 0 {
		first, err := v.Tree().At(0)
		if err != nil {
			return err
		}
		if err := disk.Generate(ctx, root, first, treeOptions); err != nil {
			return err
		}
		label.Generation = 0
	}
	for generation := label.Generation; generation < v.Generation(); generation++ {
		if _, err := disk.Advance(ctx, root, treeOptions); err != nil {
			return err
		}
	}
	return nil
}

// removeTree empties the directory. It removes the label last, so that an interrupted call can be repeated.
func removeTree(root string) error {
	all, err := os.ReadDir(root)
	if err != nil {
		return err
	}
	for _, e := range all {
		if e.Name() != disk.LabelName {
			if err := os.RemoveAll(filepath.Join(root, e.Name())); err != nil {
				return err
			}
		}
	}
	return os.Remove(filepath.Join(root, disk.LabelName))
}

// verifyTree compares root with the view, and records in r what is wrong with each damaged path. With orLater, the tree
// may have advanced since, or be in the middle of that.
func verifyTree(ctx context.Context, root string, v *tree.View, orLater bool, r *kibishii.Result) error {
	label, err := disk.ReadLabel(root)
	if err != nil && !errors.Is(err, fs.ErrNotExist) { // if it was lost, the report names what was lost with it
		return err
	}
	options := disk.Options{NoOwners: !label.Owners, NoXattrs: !label.Xattrs, NoHoles: !label.Holes}
	var report *damage.Report
	if orLater && err == nil && label.Spec.Seed == v.Tree().Spec.Seed && label.Generation >= v.Generation() {
		report, err = verifyAsLabelled(ctx, root, label, options)
	} else {
		report, err = disk.Verify(ctx, root, v, options)
	}
	if err != nil {
		return err
	}
	r.VerifiedFiles = report.Files
	r.VerifiedDirs = report.Directories
	r.Bytes = report.Bytes
	addDamage(r, report, v)
	return nil
}

// verifyAsLabelled verifies the generation that the label names. Of an interrupted advance, it verifies the files that
// the advance does not change.
func verifyAsLabelled(ctx context.Context, root string, label disk.Label, o disk.Options) (*damage.Report, error) {
	t, err := tree.New(label.Spec, max(label.Generation, label.Writing))
	if err != nil {
		return nil, err
	}
	if label.Writing >= 0 {
		r, err := disk.VerifySnapshot(ctx, root, t, disk.Cut{Generation: label.Writing, Begun: math.MaxInt64}, o)
		isExtra := func(d damage.Damage) bool { return d.Kind == damage.Extra }
		if err == nil && slices.ContainsFunc(r.Damage, isExtra) { // it had not removed the old names yet
			r.Damage = slices.DeleteFunc(r.Damage, isExtra)
			r.More = 0
		}
		return r, err
	}
	v, err := t.At(label.Generation)
	if err != nil {
		return nil, err
	}
	return disk.Verify(ctx, root, v, o)
}

// addDamage counts each damaged file of the report once, and lists the first kibishii.MaxDamage of them.
func addDamage(r *kibishii.Result, report *damage.Report, v *tree.View) {
	indexOf := map[string]int{} // into r.Damage; past its end for a file that is only counted
	for _, d := range report.Damage {
		if i, ok := indexOf[d.Path]; ok {
			if i < len(r.Damage) {
				r.Damage[i].What += "; " + d.Detail()
				r.Damage[i].Wrong = appendWrongRange(r.Damage[i].Wrong, d)
			}
			continue
		}
		indexOf[d.Path] = len(r.Damage)
		switch {
		case d.Kind == damage.Missing:
			r.MissingFiles++
		case d.Kind == damage.Extra:
			r.ExtraFiles++
		default:
			r.CorruptedFiles++
		}
		if len(r.Damage) == kibishii.MaxDamage {
			r.MoreDamage++
			continue
		}
		size := int64(0)
		if e, ok := v.Resolve(d.Path); ok {
			size = v.Size(e)
		}
		r.Damage = append(r.Damage, kibishii.Damage{
			Path: d.Path, What: d.Detail(), Size: size, Wrong: appendWrongRange(nil, d),
		})
	}
	r.CorruptedFiles = r.CorruptedFiles + report.More
	r.MoreDamage = r.MoreDamage + report.More
}

// maxWrongRanges limits the damaged byte ranges that a result lists for one file, because results are stored as values
// in the store.
const maxWrongRanges = 50

func appendWrongRange(all []kibishii.Wrong, d damage.Damage) []kibishii.Wrong {
	if d.Source == "" || len(all) == maxWrongRanges {
		return all
	}
	return append(all, kibishii.Wrong{Off: d.Off, Len: d.Len, From: string(d.Source)})
}
