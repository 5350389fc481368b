package matrix

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/campaign"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// The jobs of --submit use the same directory every night:
//
//	shard-N/  whole/      the latest night
//	earlier/TIME/         the shards and the merge of each night before it
//	aside/ID/whole/       the merge of an unfinished night, which the submission ID resumed
//	.submissions/ID/      what the submission ID decided
//
// The first shard of a submission decides whether it resumes the latest night or begins a new one. It records the moves
// that this takes, and every shard completes them before it runs. So shards may start in any order, or be killed at any
// time. The directory may be on a file system without locks.
const (
	wholeDir       = "whole"
	earlierDir     = "earlier"
	submissionsDir = ".submissions"
	movesFile      = "moves.json"
	movedFile      = "moved" // exists once the moves are complete
)

// submissionVariable is set by the jobs of --submit. All shards of a submission get its ID. The merge gets the ID too,
// or a prefix if the scheduler chooses the rest.
const submissionVariable = "RECKON_SUBMISSION"

var submissionPattern = regexp.MustCompile(`^\w[\w-]{0,99}$`)

// A rotation moves directories of the latest night away. Its paths are relative to the directory of the nights.
type rotation struct {
	Names []string `json:"names"`
	To    string   `json:"to"`
}

// A nightRequest is what a submission asks for.
type nightRequest struct {
	file   *matrix.File // with its seed
	tag    string
	shards int
}

// submissionID returns the value of submissionVariable, which is "" outside the jobs of --submit.
func submissionID() (string, error) {
	id := os.Getenv(submissionVariable)
	if id != "" && !submissionPattern.MatchString(id) {
		return "", fmt.Errorf("%s=%q: want at most 100 letters, digits, _ and -", submissionVariable, id)
	}
	return id, nil
}

// joinSubmission leaves the directory of --resume as it is if the shard's submission resumes a night, and frees it
// otherwise. It does nothing outside the jobs of --submit.
func (m *matrixCall) joinSubmission(args []string) error {
	id, err := submissionID()
	if id == "" || m.resume == "" || len(args) != 1 || m.dryRun {
		return err
	}
	f, err := m.readFile(args[0])
	if err != nil {
		return err
	}
	shard, err := matrix.AskedShard(m.shard, os.Getenv, os.Stderr)
	if err != nil {
		return err
	}
	m.shard = shard.String()
	request := nightRequest{file: f, tag: m.tag, shards: max(1, shard.Of)}
	if err := request.begin(filepath.Dir(filepath.Clean(m.resume)), id); err != nil {
		return cli.HarnessError(fmt.Errorf("begin the submitted matrix: %w", err))
	}
	return nil
}

// begin decides for the submission unless another shard has, and completes its moves.
func (r nightRequest) begin(root, id string) error {
	record := filepath.Join(root, submissionsDir, id)
	if !isDirectory(record) {
		moves, why := r.decide(root, id)
		if err := moves.record(record); err != nil && !isDirectory(record) {
			return err
		} else if err == nil && why != "" {
			fmt.Fprintln(os.Stderr, history.Printable(fmt.Sprintf("starting a new matrix, as the last one %s; "+
				"its results move to %s", why, filepath.Join(root, moves.To))))
		}
	}
	// Checked first, so that a late shard moves nothing even if the earlier night was deleted meanwhile.
	if _, err := os.Lstat(filepath.Join(record, movedFile)); err == nil {
		return nil
	}
	var moves rotation
	b, err := results.ReadRegular(filepath.Join(record, movesFile))
	if err == nil {
		err = json.Unmarshal(b, &moves)
	}
	if err == nil {
		err = moves.apply(root)
	}
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(record, movedFile), nil, 0o666)
}

// decide returns what the submission must move, and why it cannot resume the latest night, if there is one.
func (r nightRequest) decide(root, id string) (moves rotation, why string) {
	entries, _ := os.ReadDir(root) // it is missing on the first night
	var started time.Time
	finishedShards := 0
	sums := conditions.InputSums{}
	for _, e := range entries {
		if !e.IsDir() || (e.Name() != wholeDir && !strings.HasPrefix(e.Name(), "shard-")) {
			continue
		}
		moves.Names = append(moves.Names, e.Name())
		d, err := campaign.Open(filepath.Join(root, e.Name()))
		if err != nil {
			if e.Name() != wholeDir { // a merge is made again anyway
				why = "has a shard that cannot be read"
			}
			continue
		}
		if started.IsZero() || d.Index.Started.Before(started) {
			started = d.Index.Started
		}
		if d.Index.Unfinished == 0 && e.Name() == wholeDir { // it may have been resumed by hand
			why = "is finished"
		} else if d.Index.Unfinished == 0 {
			finishedShards++
		}
		if why == "" && e.Name() != wholeDir {
			why = r.difference(d, sums)
		}
	}
	if why == "" && finishedShards >= r.shards {
		why = "is finished"
	}
	if why == "" {
		moves.Names = slices.DeleteFunc(moves.Names, func(name string) bool { return name != wholeDir })
		moves.To = filepath.Join(index.AsideDir, id)
		return moves, ""
	}
	if started.IsZero() {
		started = time.Now()
	}
	unused := unusedPath(filepath.Join(root, earlierDir, started.Format(timeInName)))
	moves.To = filepath.Join(earlierDir, filepath.Base(unused))
	return moves, why
}

// difference says why the shard is no part of the requested night, or returns "". now caches the sums of files.
func (r nightRequest) difference(shard *campaign.Dir, now conditions.InputSums) string {
	switch x := shard.Index; {
	case x.Tag != r.tag:
		return "had another tag"
	case !r.file.IsFileOf(x.Sum, results.ReadSecrets(shard.Path())):
		return "had another file"
	case x.Seed != r.file.Seed || x.Simulated != r.file.Simulated || max(1, x.Shard.Of) != r.shards:
		return "had another --seed, --simulate or --shards"
	case x.Reckon != results.ProgramVersion(results.ThisVersions()):
		return "had another version of reckon"
	}
	for _, c := range shard.Index.Cells {
		run, err := results.Open(shard.Path(index.CellsDir, c.Name))
		if err != nil { // it has not begun
			continue
		}
		if plan, err := run.ReadPlan(); err == nil {
			if stale := now.Stale(plan); len(stale) > 0 {
				return "had another version of " + stale[0]
			}
		}
	}
	return ""
}

// record creates the directory with the moves in one step. It fails if another shard was first.
func (r rotation) record(dir string) error {
	b, err := json.Marshal(r)
	if err == nil {
		err = os.MkdirAll(filepath.Dir(dir), 0o777)
	}
	if err != nil {
		return err
	}
	draft, err := os.MkdirTemp(filepath.Dir(dir), ".draft-*")
	if err != nil {
		return err
	}
	defer os.RemoveAll(draft)
	// A merge may run as another user.
	if err := errors.Join(os.Chmod(draft, 0o755), os.WriteFile(filepath.Join(draft, movesFile), b, 0o666)); err != nil {
		return err
	}
	return os.Rename(draft, dir)
}

// apply makes the moves that no other shard has made. A rename fails if its target exists, so it never moves a
// directory of the new night.
func (r rotation) apply(root string) error {
	for _, name := range r.Names {
		to := filepath.Join(root, r.To, name)
		if err := os.MkdirAll(filepath.Dir(to), 0o777); err != nil {
			return err
		}
		err := os.Rename(filepath.Join(root, name), to)
		if err != nil && !errors.Is(err, fs.ErrNotExist) && !isDirectory(to) {
			return err
		}
	}
	return nil
}

// checkSubmissionBegan returns an error if the merge into out belongs to a submission of which no shard has started.
// The shards beside out are then an earlier night's.
func checkSubmissionBegan(out string) error {
	id, err := submissionID()
	if id == "" {
		return err
	}
	root := filepath.Dir(filepath.Clean(out))
	entries, _ := os.ReadDir(filepath.Join(root, submissionsDir)) // it is missing until a shard starts
	hasBegun := slices.ContainsFunc(entries, func(e os.DirEntry) bool {
		_, err := os.Lstat(filepath.Join(root, submissionsDir, e.Name(), movedFile))
		return strings.HasPrefix(e.Name(), id) && err == nil
	})
	if hasBegun && !isDirectory(out) { // a shard would have moved it
		return nil
	}
	fmt.Fprintf(os.Stderr, "reckon: merge: no shard has started since the job was submitted or last merged, "+
		"so %s has no new results; see the shards' logs\n", history.Printable(root))
	return cli.StatusOf(results.StatusUnknown)
}
