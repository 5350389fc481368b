package archive

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/judge/numbers"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/judge/verdict"
)

// A Record is what lists and comparisons read of a recorded run.
type Record struct {
	Plan    Plan
	Summary Summary
	// Outdated is why the numbers of the summary, which are by other definitions, could not be computed again: they
	// stay as they were. Nil where they are by today's.
	Outdated error
}

// A Plan is the part of plan.json that is read.
type Plan struct {
	Format   results.Format    `json:"format"` // a newer one than this reckon's cannot be read
	Started  time.Time         `json:"started"`
	Args     plan.Args         `json:"words"`
	Flags    plan.Flags        `json:"flags"`
	Given    []string          `json:"flags_given"`
	Seed     uint64            `json:"seed"`
	Versions map[string]string `json:"versions"`
	Machine  map[string]string `json:"machine"`
	Import   *plan.Import      `json:"import,omitempty"`
	Origin   plan.Origin       `json:"origin"`
	Prepared *reckon.Prepared  `json:"prepared"`
	// FirstLeader is the node that was to lead, if any.
	FirstLeader string `json:"first_leader,omitempty"`
	// Block is the value of --block.
	Block string `json:"block,omitempty"`
	// LoadVersion is as in results.PlanFile.
	LoadVersion int `json:"load_version,omitempty"`
	// ExposesSecrets and RunsUserPrograms are as in Run.
	ExposesSecrets, RunsUserPrograms bool `json:"-"`
}

// A Summary is the part of summary.json that is read.
type Summary struct {
	Definitions  int              `json:"definitions"`
	Verdict      results.Status   `json:"verdict"`
	Reason       string           `json:"reason"`
	Interrupted  bool             `json:"interrupted"`
	Inconclusive []string         `json:"harness"`
	Findings     results.Findings `json:"findings"`
	Thresholds   []check.Result   `json:"thresholds"`
	// Disturbances are as in results.Summary.
	Disturbances []results.Disturbance `json:"disturbances,omitempty"`
	// Slowed reports that other work filled the CPUs during the load, and that the nodes alone would not have.
	Slowed bool `json:"-"`
	measure.Outcome
	Links struct {
		Backend string `json:"backend"`
	} `json:"links"`
}

// IsRedefined reports whether today's definitions may give another value of the measure than the record has.
func (r *Record) IsRedefined(m measure.Measure) bool {
	if errors.Is(r.Outdated, errShortStall) { // all other numbers were recomputed
		return m.Name == measure.Stall
	}
	return r.Outdated != nil && !m.UnchangedSince(r.Summary.Definitions, r.Summary.Outcome)
}

// lastWithShortStalls is the last version of the definitions in which any report of a worker ended a stall. A record
// has only the stall that its release measured, so recomputing does not correct it.
const lastWithShortStalls = 13

var errShortStall = errors.New("its record may have only a part of the workers' stall")

// Read reads a run. If its summary is by other definitions, it has the one that summary.Again returns.
func Read(dir string) (r Record, err error) {
	d, err := results.Open(dir)
	if err != nil {
		return r, err
	}
	p, err := d.ReadPlan()
	if err != nil {
		return r, err
	}
	r.Plan = Plan{
		Format: p.Format, Started: p.Started, Args: p.Args, Flags: p.Flags, Given: p.Given, Seed: p.Seed,
		Versions: p.Versions, Machine: p.Machine, Import: p.Import, Origin: p.Origin, Prepared: p.Prepared,
		FirstLeader: p.FirstLeader, Block: p.Block, LoadVersion: p.LoadVersion,
		ExposesSecrets: p.ExposesSecrets, RunsUserPrograms: p.HasApp() || p.Observed != nil,
	}
	s, err := d.ReadSummary()
	if errors.Is(err, fs.ErrNotExist) {
		return r, fmt.Errorf("it has no %s: %s", results.SummaryFile, whyNoSummary(dir))
	}
	recordedBy := s.Definitions
	if err == nil && s.Definitions != results.DefinitionsVersion {
		s, r.Outdated = recompute(d, recordedBy)
	}
	r.Summary = Summary{
		Definitions: recordedBy, Verdict: s.Verdict, Reason: s.Reason, Interrupted: s.Interrupted,
		Inconclusive: s.Inconclusive, Thresholds: s.Thresholds,
	}
	if why := d.Outdated(); why != "" { // like a failed validity check, it leaves only the run's violation
		r.Summary.Inconclusive = append(r.Summary.Inconclusive, why)
	}
	r.Summary.Links.Backend = s.Links.Backend
	r.Summary.Outcome = measure.From(s)
	r.Summary.Findings = s.Findings
	r.Summary.Disturbances = s.Disturbances
	r.Summary.Slowed = numbers.DisturbanceFillsMachine(s.Host) && !verdict.StarvesItself(&s)
	return r, err
}

// recompute returns the summary by today's definitions, and why that or a part of it is impossible. recordedBy is the
// version of the stored summary's definitions.
func recompute(dir *results.Dir, recordedBy int) (s results.Summary, outdated error) {
	s, outdated = summary.Again(dir) // if it fails, it returns the stored summary
	stall, _ := measure.Find(measure.Stall)
	hasOldStall := outdated == nil && recordedBy <= lastWithShortStalls
	if hasOldStall && !stall.UnchangedSince(lastWithShortStalls, measure.From(s)) {
		return s, errShortStall
	}
	return s, outdated
}

// whyNoSummary returns the possible reasons why the run in dir has no summary.
func whyNoSummary(dir string) string {
	if _, err := os.Stat(filepath.Join(dir, results.EventsFile)); errors.Is(err, fs.ErrNotExist) {
		return "nothing was recorded, as in a --debug session without load"
	}
	return "it is still running, or has not been checked (reckon check does that)"
}

// Within returns the numbers of a run with that limit as its SLO.
func Within(dir string, limit time.Duration) (measure.Outcome, error) {
	d, err := results.Open(dir)
	if err != nil {
		return measure.Outcome{}, err
	}
	h, info, err := summary.Read(d)
	if err != nil {
		return measure.Outcome{}, err
	}
	info.SLO = limit
	return measure.From(summary.Of(h, info, nil)), nil
}

// Each reads the runs on all cores, and returns what of makes of each.
func Each[T any](dirs []string, of func(dir string, r Record, err error) T) []T {
	all := make([]T, len(dirs))
	var g errgroup.Group
	g.SetLimit(runtime.GOMAXPROCS(0))
	for i, dir := range dirs {
		g.Go(func() error {
			r, err := Read(dir)
			all[i] = of(dir, r, err)
			return nil
		})
	}
	_ = g.Wait() // none returns an error
	return all
}

// largest is how large a file may be that is read whole. The index of a matrix has about 7 kB for each cell.
const largest = 256 << 20

func readJSON(path string, v any) error {
	f, err := results.OpenRegular(path)
	if err != nil {
		return err
	}
	defer f.Close()
	b, err := io.ReadAll(io.LimitReader(f, largest+1))
	switch {
	case err != nil:
		return fmt.Errorf("read %s: %w", filepath.Base(path), err)
	case len(b) > largest:
		return fmt.Errorf("read %s: it is larger than %d MB", filepath.Base(path), largest>>20)
	}
	if err := json.Unmarshal(b, v); err != nil {
		return fmt.Errorf("read %s: %w", filepath.Base(path), err)
	}
	return nil
}
