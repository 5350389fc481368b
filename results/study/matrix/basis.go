package matrix

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// A Basis is what a matrix takes from the version of reckon that begins it. With it, a later version continues the
// same experiment, although it has other faults and defaults.
type Basis struct {
	// Faults are those that `all` and `others` choose from; nil if the file has neither.
	Faults []string `json:"faults,omitempty"`
	// Defaults has the flags' defaults by what declares them, such as "workload uniform". It is nil for a matrix of a
	// release that recorded none.
	Defaults map[string]plan.Flags `json:"defaults,omitempty"`
	// FileSeed is the seed that the file states, which --seed may have replaced.
	FileSeed uint64 `json:"file_seed"`
	// RotatesLeaders means that the repeats take the nodes in turn as their first leaders. It is false for a matrix of
	// an earlier release, whose cells keep the leaders that their own seeds give.
	RotatesLeaders bool `json:"rotates_leaders,omitempty"`
	// Blocks means that a repeat's faults make the same random choices in all rows.
	Blocks bool `json:"blocks,omitempty"`
	// WorkersInBlocks means that blocks, if there are any, also choose the nodes that workers use first.
	WorkersInBlocks bool `json:"workers_in_blocks,omitempty"`
	// StrictThresholds is false for a matrix of an earlier release, whose thresholds keep their meaning.
	StrictThresholds bool `json:"strict_thresholds,omitempty"`
}

// formerDefaults has the value that a flag had, in effect, for matrices whose Basis lacks it. A new flag needs a row
// if its default changes what a run does.
var formerDefaults = plan.Flags{"congestion-control": {"host"}, "app-rules": {"false"}, "plan-version": {"1"}}

// earlierFaults has the faults that each release added, the oldest first. It ends with the last release that recorded
// no Basis, so it never grows.
var earlierFaults = []string{
	"add-learner bad-sector bit-rot bridge chained churn clock-jump clock-skew compact constrained " +
		"corrupt-data cut cut-region detach-follower downgrade failing-disk false-message " +
		"flaky-link full-disk intermittent-full intermittent-partial isolate isolate-follower kill-n kill-worker " +
		"leader leader-only lose-region lossy lost-flush majority move-leader no-quorum-leader none " +
		"one-way one-way-in partial-partition pause power-cut quorum-loss quota random refuse replace-member " +
		"reset restart-all restore-empty ring rolling shape slow-disk slow-link stalled-disk " +
		"starve timeline torn-write twin-identity unread-log upgrade",
	"expire-certificate lose-quorum restore-snapshot",
	"defrag rotate-ca",
	"revoke-leases rewrite-keys",
	"change-keys drop-connections drop-replies drop-requests watch-gap",
	"load-spike",
}

// Basis returns the basis of the cells that the file has planned.
func (f *File) Basis() *Basis { return new(f.basis) }

// Continue makes the file part of a matrix of total cells that has this basis and the stored ones. b is nil if the
// matrix recorded none. Call it before Cells.
func (f *File) Continue(b *Basis, stored []*Cell, total int) {
	f.basis.RotatesLeaders = b != nil && b.RotatesLeaders
	f.basis.Blocks = b != nil && b.Blocks
	f.basis.WorkersInBlocks = b != nil && b.WorkersInBlocks
	f.basis.StrictThresholds = b != nil && b.StrictThresholds
	kept := fmt.Sprintf("The matrix began with blocks: %t. Begin a new one to change that.", f.basis.Blocks)
	if f.wantsBlocks != nil && *f.wantsBlocks != f.basis.Blocks && !slices.Contains(f.warnings, kept) {
		f.warnings = append(f.warnings, kept)
	}
	if b != nil {
		f.basis.Faults, f.basis.Defaults = b.Faults, maps.Clone(b.Defaults)
		return
	}
	f.basis.Faults, f.basis.Defaults = nil, nil
	if !f.hasFaultSet() {
		return
	}
	// The faults are those of the release with which the file lists the stored cells, or else of the oldest.
	candidates := [][]string{registeredFaults()}
	for release := range slices.Backward(earlierFaults) {
		candidates = append(candidates, faultsOfRelease(release, stored))
	}
	for _, f.basis.Faults = range slices.CompactFunc(candidates, slices.Equal) {
		if f.cellsAround(stored, total) != nil {
			return
		}
	}
}

// cellsAround returns the file's cells if there are total, and the stored ones are among them in their places.
func (f *File) cellsAround(stored []*Cell, total int) []*Cell {
	listed, _ := f.Cells() // then there are none
	differs := func(c *Cell) bool { return c.Number < 1 || c.Number > total || !listed[c.Number-1].Same(c) }
	if len(listed) != total || slices.ContainsFunc(stored, differs) {
		return nil
	}
	return listed
}

const keptCellsWarning = "The matrix keeps the cells with which it began. Its file gives other ones today, " +
	"as a dry run without --resume shows."

// Restore is Cells for a stored matrix of total cells, whose file this is. It returns the stored cells themselves, with
// their thresholds, in the order of the file. If some are not stored, it adds them, provided that the file still gives
// the same list.
func (f *File) Restore(b *Basis, stored []*Cell, total int) ([]*Cell, error) {
	if err := f.checkStored(stored, total); err != nil {
		return nil, err
	}
	f.Continue(b, stored, total)
	all := f.cellsAround(stored, total)
	if all == nil {
		all = slices.Clone(stored)
		if !slices.Contains(f.warnings, keptCellsWarning) {
			f.warnings = append(f.warnings, keptCellsWarning)
		}
	} else {
		for _, c := range stored {
			c.MustFail, all[c.Number-1] = all[c.Number-1].MustFail, c
		}
	}
	slices.SortFunc(all, func(a, b *Cell) int { return a.Number - b.Number })
	f.mark(all)
	return all, nil
}

// checkStored returns an error for a cell that no version of reckon has made of the file.
func (f *File) checkStored(stored []*Cell, total int) error {
	seen := map[int]bool{}
	for _, c := range stored {
		hasPlace := c.Number >= 1 && c.Number <= total && !seen[c.Number]
		hasName := strings.HasPrefix(strings.TrimLeft(c.Name, "0"), strconv.Itoa(c.Number)+"-") &&
			!unfit.MatchString(c.Name)
		if !hasPlace || !hasName || cmp.Or(c.DerivedSeed, c.Seed) != f.seedOf(c) || c.Simulated != f.Simulated {
			return fmt.Errorf("its cell %s does not match its matrix.yaml: the index was edited", c.Name)
		}
		seen[c.Number] = true
	}
	return nil
}

// hasFaultSet reports whether the file has `all` or `others`.
func (f *File) hasFaultSet() bool {
	return slices.ContainsFunc(f.products, func(b product) bool { a, _ := b.axis("fault"); return a.set != "" })
}

// faultsOfRelease returns the registered faults that a release of earlierFaults had, or that one of the cells has.
func faultsOfRelease(release int, cells []*Cell) []string {
	had := map[string]bool{}
	for name := range strings.FieldsSeq(strings.Join(earlierFaults[:release+1], " ")) {
		had[name] = true
	}
	for _, c := range cells {
		had[c.Words.Fault] = true
	}
	return slices.DeleteFunc(registeredFaults(), func(name string) bool { return !had[name] })
}

// keepDefaults gives each cell the defaults of the basis that have changed since, and adds those that the basis lacks.
func (f *File) keepDefaults(cells []*Cell) {
	recordedNone := f.basis.Defaults == nil
	if recordedNone {
		f.basis.Defaults = map[string]plan.Flags{}
	}
	changedByWords := map[plan.Words]plan.Flags{}
	for _, c := range cells {
		if changedByWords[c.Words] == nil {
			changedByWords[c.Words] = plan.Flags{}
			for owner, fs := range flagSets(c.Words) {
				maps.Copy(changedByWords[c.Words], f.changedDefaults(owner, fs, recordedNone))
			}
		}
		c.defaults = changedByWords[c.Words]
	}
}

// changedDefaults returns the owner's defaults in the basis that differ from those of its flags.
func (f *File) changedDefaults(owner string, fs *pflag.FlagSet, recordedNone bool) plan.Flags {
	recorded, isRecorded := f.basis.Defaults[owner]
	kept, changed := plan.Flags{}, plan.Flags{}
	fs.VisitAll(func(flag *pflag.Flag) {
		now := plan.FlagValues(flag)
		then, ok := recorded[flag.Name]
		if !ok && (isRecorded || recordedNone) {
			then, ok = formerDefaults[flag.Name]
		}
		switch {
		case !ok || slices.Equal(then, now):
			then = now
		case len(then) == 0:
			changed[flag.Name] = []string{""}
		default:
			changed[flag.Name] = then
		}
		kept[flag.Name] = then
	})
	f.basis.Defaults[owner] = kept
	return changed
}

// flagSets returns the flags of a run with these arguments, by what declares them. It leaves unknown names to the
// planner.
func flagSets(w plan.Words) map[string]*pflag.FlagSet {
	sets := map[string]*pflag.FlagSet{"run": plan.OptionFlags()}
	addFlagSets(sets, &reckon.Systems, w.System)
	addFlagSets(sets, &reckon.Topologies, w.Topology)
	addFlagSets(sets, &reckon.Workloads, strings.Split(w.Workload, ",")...)
	addFlagSets(sets, &reckon.Faults, strings.Split(w.Fault, ",")...)
	return sets
}

func addFlagSets[T any](sets map[string]*pflag.FlagSet, c *reckon.Catalogue[T], names ...string) {
	for _, name := range names {
		if w, err := c.Lookup(name); err == nil {
			sets[c.Kind+" "+w.Name] = w.Flags()
		}
	}
}
