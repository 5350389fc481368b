package workloads

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/reckon-bench/reckon/workloads/data/damage"
	"github.com/reckon-bench/reckon/workloads/data/disk"
	"github.com/reckon-bench/reckon/workloads/data/tree"
	"github.com/reckon-bench/reckon/workloads/internal/kibishii"
)

// A fileTree is the content of one worker: pass 1 generates a tree, and each later one takes it to
// its next generation. After the last generation comes a tree of the next seed.
type fileTree struct {
	Spec        tree.Spec
	Generations int
}

// at returns what the worker's root should hold after the pass.
func (f *fileTree) at(pass int32) (*tree.View, error) {
	if pass < 1 {
		return nil, fmt.Errorf("pass %d: must be at least 1", pass)
	}
	n, s := int(pass-1), f.Spec
	s.Seed += uint64(n / f.Generations)
	t, err := tree.New(s, n%f.Generations)
	if err != nil {
		return nil, err
	}
	return t.At(n % f.Generations)
}

// carryOut is the fleet's Content.
func (f *fileTree) carryOut(ctx context.Context, cmd kibishii.Command, root string, s kibishii.Spec, _ kibishii.Options) (r kibishii.Result, err error) {
	r.Cmd = cmd
	v, err := f.at(s.Pass)
	switch {
	case err != nil:
	case cmd == kibishii.CmdVerify:
		err = verify(ctx, root, v, &r)
	default:
		if err = generate(ctx, root, v); err == nil {
			t := v.Totals()
			r.GeneratedFiles, r.GeneratedDirs, r.Bytes = t.Files, t.Directories, t.Bytes
		}
	}
	r.Completed, r.CompletedTime = true, time.Now().UTC().Format(time.UnixDate)
	if err != nil {
		r.Error = err.Error()
	}
	return r, err
}

// options leave owners alone: in a user namespace there may be no other than one's own.
var options = disk.Options{NoOwners: true}

// generate brings the root to what the view holds, by as many generations as it is behind: a worker
// that was away has missed some.
func generate(ctx context.Context, root string, v *tree.View) error {
	l, err := disk.ReadLabel(root)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err == nil && l.Spec.Seed != v.Tree().Spec.Seed {
		if err := clear(root); err != nil {
			return fmt.Errorf("remove the tree before: %w", err)
		}
	}
	if err != nil || l.Spec.Seed != v.Tree().Spec.Seed || l.Generation < 0 {
		first, err := v.Tree().At(0)
		if err != nil {
			return err
		}
		if err := disk.Generate(ctx, root, first, options); err != nil {
			return err
		}
		l.Generation = 0
	}
	for at := l.Generation; at < v.Generation(); at++ {
		if _, err := disk.Advance(ctx, root, options); err != nil {
			return err
		}
	}
	return nil
}

// clear removes what is in the directory, the label last: until then an interrupted call can be repeated.
func clear(root string) error {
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

// verify compares the root with the view, and says for each damaged path what is wrong with it.
func verify(ctx context.Context, root string, v *tree.View, r *kibishii.Result) error {
	l, err := disk.ReadLabel(root)
	if err != nil {
		return err
	}
	if l.Spec.Seed != v.Tree().Spec.Seed || l.Generation != v.Generation() || l.Writing >= 0 {
		return fmt.Errorf("the tree is at generation %d of seed %d, want %d of %d", l.Generation, l.Spec.Seed, v.Generation(), v.Tree().Spec.Seed)
	}
	report, err := disk.Verify(ctx, root, v, disk.Options{NoOwners: !l.Owners, NoXattrs: !l.Xattrs, NoHoles: !l.Holes})
	if err != nil {
		return err
	}
	r.VerifiedFiles, r.VerifiedDirs, r.Bytes = report.Files, report.Directories, report.Bytes
	at := map[string]int{}
	for _, d := range report.Damage {
		if i, ok := at[d.Path]; ok {
			r.Damage[i].What += "; " + d.Detail()
			r.Damage[i].Wrong = wrong(r.Damage[i].Wrong, d)
			continue
		}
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
		at[d.Path] = len(r.Damage)
		size := int64(0)
		if e, ok := v.Resolve(d.Path); ok {
			size = v.Size(e)
		}
		r.Damage = append(r.Damage, kibishii.Damage{Path: d.Path, What: d.Detail(), Size: size, Wrong: wrong(nil, d)})
	}
	r.CorruptedFiles, r.MoreDamage = r.CorruptedFiles+report.More, r.MoreDamage+report.More
	return nil
}

// mostWrong is how many places of one file a result has: results are values in the store.
const mostWrong = 50

func wrong(all []kibishii.Wrong, d damage.Damage) []kibishii.Wrong {
	if d.Source == "" || len(all) == mostWrong {
		return all
	}
	return append(all, kibishii.Wrong{Off: d.Off, Len: d.Len, From: string(d.Source)})
}
