package gate

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/archive"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	_ "github.com/reckon-bench/reckon/systems/etcd"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
	_ "github.com/reckon-bench/reckon/workloads/kube"
)

const (
	nights, goodNights = 60, 10
	// target is the configuration in which the tests plant changes. It has neither axis' first value.
	target      = "etcd simple uniform leader rate=200"
	shortTarget = "leader rate=200"
	matrixText  = `{system: etcd, topology: simple, workload: uniform, fault: [none, leader, partial-partition, kill-n],
flags: {rate: [%s]}, repeats: %d, thresholds: [%s]}`
	targetText = `{system: etcd, topology: simple, workload: uniform, fault: leader, flags: {rate: 200, %s},
repeats: %d, thresholds: [%s]}`
	usualLimits = "outage < 5s, p99 < 5s, errors < 15%"
	// ungatedText has no thresholds by default. Its target is the cell without a fault, in an open or a closed loop.
	ungatedText = `{system: etcd, topology: simple, workload: uniform, fault: [none, leader],
flags: {rate: [%s], arrival-process: LOOP}, repeats: %d, thresholds: [%s]}`
)

// numbers are what a synthetic run measures.
type numbers struct{ outage, p99, errorPercent, backlog, throughput float64 }

// settings describe one night. They start as those of the recipes in docs/tasks/nightly.md.
type settings struct {
	request     index.Baseline
	rates       string
	loop        string // if not empty, the matrix is ungatedText with this arrival process
	repeats     int
	seed        uint64
	noise       float64                           // the standard deviation between runs, as a share
	speed       float64                           // a factor for all numbers of the night
	timeout     float64                           // the election timeout in seconds, a factor for the target's outage
	change      func(*numbers)                    // changes the target's runs
	draw        func(*rand.Rand, float64) numbers // replaces the synthetic numbers, given the timeout
	definitions int
	processor   string
	plan        func(*archive.Plan)        // changes the plan of every run
	run         func(int, *archive.Record) // changes every run, given its repeat
	lossy       bool                       // the target has loss
	starvedRuns int                        // how many of the target's runs are starved
	disturbed   bool                       // every run has a short burst of other work
	outcome     func(*index.Outcome)       // changes the outcome of the target's first run
	stored      func(*index.Change)        // changes what the night stores, as an older release would have

	storedBaseline func(*index.Baseline) // is like stored, for the whole comparison
	limits         string                // the file's thresholds, if not the usual ones
	systems        string                // the file's systems, if not etcd
	file           string                // the file's name, if not the usual one
	shard          matrix.Shard
	flags          string // further flags of a matrix that is targetOnly

	median         float64 // the night's p50 in milliseconds, if the runs have one; most tests spare themselves that
	killed         bool    // the night ends before its comparison
	unfinishedRuns int     // of each configuration
	targetOnly     bool    // the matrix has no other configuration
	family         int     // see compareAmong

	simulated, missing, targetInconclusive, notCompared bool
}

// A nightly makes one synthetic matrix after another, and compares each with those before. Like the GitHub action, it
// keeps only the latest 30 nights and those that are needed.
type nightly struct {
	testing.TB
	seed   uint64
	root   string // if not empty, the nights go through files in this directory
	count  int
	kept   []*night
	parsed map[string][]*matrix.Cell
}

func (ny *nightly) must(err error) {
	ny.Helper()
	if err != nil {
		ny.Fatal(err)
	}
}

// next makes and compares the next night. It returns nil if the night is missing.
func (ny *nightly) next(adjust func(night int, s *settings)) *index.Index {
	ny.count++
	s := settings{
		request: index.Baseline{Dir: ny.root, Gate: true, MinChange: 0.1}, rates: "100, 200, 400", repeats: 3,
		seed: uint64(ny.count), noise: 0.1, speed: 1, timeout: 1, definitions: results.DefinitionsVersion,
	}
	adjust(ny.count, &s)
	if s.missing {
		return nil
	}
	cells := ny.cells(s)
	n := ny.newNight(s, cells)
	switch {
	case s.killed:
	case s.notCompared:
		n.Baseline = nil
	case ny.root != "":
		ny.must(Compare(n.dir, n.Index, cells))
	default:
		c := newComparer(n)
		c.earlier = ny.kept
		ny.must(compareAmong(c, cells, s.family))
		old := slices.Clone(ny.kept[:max(0, len(ny.kept)-29)])
		ny.kept = slices.DeleteFunc(ny.kept, func(n *night) bool {
			return slices.Contains(old, n) && !slices.Contains(c.Needed, n.path)
		})
	}
	for i := 0; s.stored != nil && i < len(n.Baseline.Changes); i++ {
		s.stored(&n.Baseline.Changes[i])
	}
	if s.storedBaseline != nil {
		s.storedBaseline(n.Baseline)
	}
	n.assignChanges()
	n.Settle()
	ny.kept = append(ny.kept, n)
	ny.write(n.dir, index.IndexFile, n.Index)
	ny.write(n.dir, index.MatrixFile, "")
	return n.Index
}

func (ny *nightly) cells(s settings) []*matrix.Cell {
	text := fmt.Sprintf(matrixText, s.rates, s.repeats, cmp.Or(s.limits, usualLimits))
	if s.loop != "" {
		text = fmt.Sprintf(strings.Replace(ungatedText, "LOOP", s.loop, 1), s.rates, s.repeats, s.limits)
	}
	if s.targetOnly {
		text = fmt.Sprintf(targetText, s.flags, s.repeats, s.limits)
	}
	if s.systems != "" {
		text = strings.Replace(text, "system: etcd", "system: ["+s.systems+"]", 1)
	}
	if ny.parsed[text] == nil {
		f, err := matrix.Parse("nightly.yaml", []byte(text))
		ny.must(err)
		cells, err := f.Cells()
		ny.must(err)
		ny.parsed = map[string][]*matrix.Cell{text: cells}
	}
	return ny.parsed[text]
}

func (ny *nightly) newNight(s settings, cells []*matrix.Cell) *night {
	x := &index.Index{
		Version: index.Version, File: cmp.Or(s.file, "nightly.yaml"), Tag: fmt.Sprint("c", ny.count),
		Simulated: s.simulated,
		Started:   time.Date(2027, 1, ny.count, 2, 0, 0, 0, time.UTC), Baseline: &s.request,
		Dimensions: matrix.Dimensions(cells), Shard: s.shard,
	}
	for _, cell := range cells {
		if s.shard.Has(cell) {
			x.Cells = append(x.Cells, index.Cells([]*matrix.Cell{cell})...)
		} else {
			x.OtherCells = append(x.OtherCells, cell)
		}
	}
	n := newNight(filepath.Join(ny.root, x.Tag), x)
	n.path = x.Tag
	for _, cell := range x.Cells {
		r := n.resultNamed(cell.Configuration(x.Dimensions), cell.Args)
		r.loaded = true
		isTarget := cell.Args.Fault == s.targetFault() && cell.Flags["rate"][0] == "200"
		if (s.targetInconclusive && isTarget) || cell.Repeat <= s.unfinishedRuns {
			continue
		}
		cell.State = index.Finished
		cell.Outcome = &index.Outcome{
			Verdict: results.StatusValid, Run: results.StatusValid, Metrics: new(index.Metrics), Started: x.Started,
		}
		if isTarget && cell.Repeat == 1 && s.outcome != nil {
			s.outcome(cell.Outcome)
		}
		dir := filepath.Join(n.dir, index.CellsDir, cell.Name)
		record := ny.record(s, cell, isTarget)
		ny.must(r.add(dir, record))
		if s.median == 0 {
			delete(r.runs[len(r.runs)-1].Values, "p50")
		}
		ny.write(dir, results.PlanName, record.Plan)
		ny.write(dir, results.SummaryFile, record.Summary)
	}
	return n
}

func (s settings) targetFault() string {
	if s.loop != "" {
		return "none"
	}
	return "leader"
}

// calmNumbers returns the numbers of a run without a fault. Its longest gap is noise, by which whole nights differ
// twofold. The timeout divides a closed loop's throughput. In an open loop, one above 1 causes outages.
func (s settings) calmNumbers(rng *rand.Rand, rate float64, isTarget bool) numbers {
	if !isTarget {
		s.timeout = 1
	}
	v := s.numbers(rng, rate, false)
	v.outage = 25 * (1 + float64(s.seed%2)) * (1 + rng.Float64()/5)
	v.throughput = rate
	if s.loop == "closed" {
		v.throughput *= (1 + s.noise/2*rng.NormFloat64()) / s.speed / s.timeout
	} else if s.timeout > 1 {
		v.outage = 1000 * s.timeout * (1 + s.noise*rng.NormFloat64())
	}
	if rng.IntN(200) == 0 { // the machine stalls
		v.outage = 600
	}
	return v
}

// numbers grow with the rate, so that a comparison with another rate shows.
func (s settings) numbers(rng *rand.Rand, rate float64, isTarget bool) numbers {
	if !isTarget {
		s.timeout = 1
		s.change = nil
	}
	if s.draw != nil {
		return s.draw(rng, s.timeout)
	}
	noisy := func(v float64) float64 { return v * s.speed * (1 + s.noise*rng.NormFloat64()) }
	v := numbers{outage: noisy(5 * rate * s.timeout), p99: noisy(rate), errorPercent: noisy(rate / 100)}
	if s.change != nil {
		s.change(&v)
	}
	return v
}

func (ny *nightly) record(s settings, cell *index.Cell, isTarget bool) (r archive.Record) {
	rate, err := strconv.ParseFloat(cell.Flags["rate"][0], 64)
	ny.must(err)
	r.Plan = archive.Plan{
		Format: results.CurrentFormat, Args: cell.Args, Seed: s.seed<<32 + cell.Seed,
		Flags:   plan.Flags{"failure-timeout": {fmt.Sprint(s.timeout, "s")}},
		Machine: map[string]string{"processor": s.processor},
	}
	if s.plan != nil {
		s.plan(&r.Plan)
	}
	if isTarget && cell.Repeat <= s.starvedRuns {
		r.Summary.Findings.WarningKinds = []results.WarningKind{results.WarnStarved}
	}
	if s.disturbed {
		r.Summary.Findings.WarningKinds = []results.WarningKind{results.WarnDisturbed}
	}
	draw := s.numbers
	if s.loop != "" && cell.Args.Fault == "none" {
		draw = s.calmNumbers
	}
	rng := rand.New(rand.NewPCG(ny.seed, r.Plan.Seed))
	v := draw(rng, rate, isTarget)
	const sent = 100_000_000 // so many that shares of errors do not tie
	o := &r.Summary
	o.Definitions = s.definitions
	o.Verdict = results.StatusValid
	o.Ops.Offered = sent
	o.FaultFrom = new(10.0)
	o.FaultTo = new(20.0)
	o.LoadEnd = 30
	o.Unavailability.LongestGap = v.outage
	o.Setup = &results.Setup{LossOrRateLimit: s.lossy && isTarget}
	if v.outage >= 500 {
		o.Findings.Outages = []results.Downtime{{Scope: results.OfAll, Length: v.outage}}
	}
	if s.loop != "" {
		r.Plan.Flags["arrival-process"] = []string{s.loop}
		o.Throughput.OK = v.throughput
	}
	o.Latency.All = &results.Quantiles{N: sent, P50: s.median * (1 + s.noise*rng.NormFloat64()), P99: v.p99}
	o.Answers.All = &results.AnswerStats{Sent: sent, Unanswered: int(v.errorPercent / 100 * sent)}
	o.Answers.After = &results.AnswerStats{Sent: int(10 * rate)}
	o.Throughput.Offered = rate
	o.Throughput.After = new(rate + v.backlog)
	if cell.Args.Fault == "partial-partition" {
		o.Outages.Members = []results.Part{{Name: "n1", Length: 1e4, Outages: [][2]float64{{10, 20}}}}
	}
	if s.run != nil {
		s.run(cell.Repeat, &r)
	}
	o.Downtimes = o.Findings.Outages
	if s.definitions != results.DefinitionsVersion {
		r.Outdated = errors.New("no operations")
	}
	return r
}

func (ny *nightly) write(dir, name string, v any) {
	if ny.root != "" {
		content, err := json.Marshal(v)
		ny.must(errors.Join(err, os.MkdirAll(dir, 0o777), os.WriteFile(filepath.Join(dir, name), content, 0o666)))
	}
}
