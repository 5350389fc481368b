package simulate

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/machine/files"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/series"
)

// This file keeps what the runs of a study came to, so that an interrupted study goes on where it was, and one that is
// spread over machines can be put together: a directory with a file of lines for each shard. To merge, copy the files
// into one directory.

// A StudyForm is what the files of one study have in common.
type StudyForm struct {
	Title   string // names the study, on the first line; another study's files are an error
	Columns string // the names of the columns, tabs between them, on the second
	Run     int    // how many of them say which run it is
}

// lastUnnamedSimulator is the version in 9c745110, the last release whose files named none.
const lastUnnamedSimulator = 3

// head returns the first two lines of a file that the given version of the simulator wrote.
func (f StudyForm) head(simulator int) string {
	if simulator > lastUnnamedSimulator {
		f.Title += fmt.Sprint(" # simulator ", simulator)
	}
	return "# " + f.Title + "\n" + f.Columns + "\n"
}

// simulator is the present version. Tests change it.
var simulator = plan.SimVersion

// A StudyRecord is such a directory.
type StudyRecord struct {
	Done map[string]string // by run, what it came to; both as Add got them

	out   *os.File
	whole map[string]int64 // bytes of each file that are whole lines
	stale []string         // the files of earlier simulators
}

// studyFiles are the names of a record's files.
const studyFiles = "runs-*.tsv"

// ReadStudy reads the record in a directory, which may not exist. It leaves out the runs of earlier simulators.
func ReadStudy(dir string, form StudyForm) (*StudyRecord, error) {
	r := &StudyRecord{Done: map[string]string{}, whole: map[string]int64{}}
	for _, name := range files.Glob(dir, studyFiles) {
		b, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}
		b = b[:bytes.LastIndexByte(b, '\n')+1] // the last line may have been cut short
		for earlier := lastUnnamedSimulator; earlier < simulator; earlier++ {
			if bytes.HasPrefix(b, []byte(form.head(earlier))) {
				r.stale = append(r.stale, filepath.Base(name))
				b = nil
			}
		}
		if strings.HasPrefix(form.head(simulator), string(b)) {
			continue // it has no runs
		}
		rest, ok := strings.CutPrefix(string(b), form.head(simulator))
		if !ok {
			first, _, _ := strings.Cut(string(b), "\n")
			return nil, fmt.Errorf("%s belongs to another study: %s", name, strings.TrimPrefix(first, "# "))
		}
		r.whole[name] = int64(len(b))
		number := 2
		for line := range strings.Lines(rest) {
			number++
			f := strings.SplitN(strings.TrimSuffix(line, "\n"), "\t", form.Run+1)
			if len(f) != form.Run+1 || strings.Count(line, "\t") != strings.Count(form.Columns, "\t") {
				return nil, fmt.Errorf("%s: line %d has %d columns", name, number, strings.Count(line, "\t")+1)
			}
			r.Done[strings.Join(f[:form.Run], "\t")] = f[form.Run]
		}
	}
	return r, nil
}

// OpenStudy reads the record, and opens it for the shard's runs. It sets aside the files of earlier simulators, and says so.
func OpenStudy(dir string, form StudyForm, shard matrix.Shard) (*StudyRecord, error) {
	r, err := ReadStudy(dir, form)
	if err != nil {
		return nil, err
	}
	if err := results.MkdirAll(dir); err != nil {
		return nil, err
	}
	for _, name := range r.stale {
		where, err := (&series.Series{Location: dir}).SetAside(name)
		if err != nil {
			return nil, err
		}
		fmt.Fprintf(os.Stderr, "note: the simulator changed; that sets aside earlier runs, in %q\n", where)
	}
	own := filepath.Join(dir, strings.Replace(studyFiles, "*", strings.Replace(shard.String(), "/", "-of-", 1), 1))
	if r.out, err = os.OpenFile(own, os.O_CREATE|os.O_RDWR, 0o666); err != nil {
		return nil, err
	}
	whole := r.whole[own]
	err = r.out.Truncate(whole)
	if err == nil {
		_, err = r.out.Seek(whole, 0)
	}
	if err == nil && whole == 0 {
		_, err = r.out.WriteString(form.head(simulator))
	}
	if err != nil {
		return nil, errors.Join(err, r.out.Close())
	}
	return r, nil
}

// Add adds what a run came to. Neither has a line's end, and the run has as many columns as Open was told.
func (r *StudyRecord) Add(run, came string) error {
	r.Done[run] = came
	_, err := r.out.WriteString(run + "\t" + came + "\n")
	return err
}

// Close ends the record. Of what root made in its directory, it makes the owner of the one above the owner.
func (r *StudyRecord) Close() error {
	dir := filepath.Dir(r.out.Name())
	return errors.Join(r.out.Close(), files.GiveToOwner(dir, filepath.Dir(dir)))
}

// MissingFromStudy returns the shard's runs that are not done.
func MissingFromStudy[R any](all []R, shard matrix.Shard, done func(R) bool) (left []R) {
	for i, r := range all {
		if shard.Takes(uint64(i)) && !done(r) {
			left = append(left, r)
		}
	}
	return left
}

// SimulateStudy makes the runs over all cores, calls add with each in their order, and says
// every ten seconds how long it will take. The first error ends it.
func SimulateStudy[R, O any](ctx context.Context, runs []R, one func(context.Context, R) (O, error), add func(R, O) error, progress io.Writer) (failed error) {
	began := time.Now()
	said := began
	done := 0
	sim.Campaign[O]{
		Runs: uint64(len(runs)), Workers: runtime.GOMAXPROCS(0),
		Run: func(ctx context.Context, i uint64) (O, error) { return one(ctx, runs[i]) },
		Done: func(i uint64, result O, err error) bool {
			if err == nil {
				err = add(runs[i], result)
			}
			if err != nil {
				failed = fmt.Errorf("%v: %w", runs[i], err)
				return false
			}
			done++
			if now := time.Now(); now.Sub(said) >= 10*time.Second {
				said = now
				left := now.Sub(began) / time.Duration(done) * time.Duration(len(runs)-done)
				fmt.Fprintf(progress, "%s of %s runs, %v to go\n", human.Count(done), human.Count(len(runs)), left.Round(time.Second))
			}
			return true
		},
	}.Go(ctx)
	return failed
}

// EstimateStudy makes the first few runs, and returns how long all of them take by that.
func EstimateStudy[R, O any](runs []R, few int, one func(context.Context, R) (O, error)) (time.Duration, error) {
	some := runs[:min(few, len(runs))]
	began := time.Now()
	if err := SimulateStudy(context.Background(), some, one, func(R, O) error { return nil }, io.Discard); err != nil {
		return 0, err
	}
	return (time.Since(began) / time.Duration(max(1, len(some))) * time.Duration(len(runs))).Round(time.Second), nil
}
