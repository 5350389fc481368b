package hunt

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/hunt"
)

// The files from which an interrupted hunt resumes.
const (
	seedsName  = "seeds.tsv" // a line for each run: its number, verdict and seed, and how it was varied
	traitsName = "new.tsv"   // a line for each trait that no earlier run had shown: the run's number, and the trait
)

// An outcome is the result of one run of a hunt.
type outcome struct {
	number  uint64
	verdict string
	hunt.NovelTry
}

// line returns the outcome as a line of seeds.tsv.
func (o outcome) line() string {
	s := fmt.Sprintf("%d\t%s\t%d", o.number, o.verdict, o.Seed)
	if o.Varied() {
		s += fmt.Sprintf("\t%v\t%v", o.At, o.For)
	}
	return s + "\n"
}

// readOutcome parses a line of seeds.tsv. Earlier releases wrote no seed, because it was the run's number.
func readOutcome(line string) (o outcome, ok bool) {
	columns := strings.Split(strings.TrimSpace(line), "\t")
	n, err := strconv.ParseUint(columns[0], 10, 64)
	if err != nil || len(columns) < 2 {
		return o, false
	}
	o = outcome{n, columns[1], hunt.NovelTry{Seed: n}}
	if len(columns) > 2 {
		o.Seed, err = strconv.ParseUint(columns[2], 10, 64)
	}
	if len(columns) == 5 {
		var e1, e2 error
		o.At, e1 = time.ParseDuration(columns[3])
		o.For, e2 = time.ParseDuration(columns[4])
		err = errors.Join(err, e1, e2)
	}
	return o, err == nil
}

// A huntLog records the runs of a hunt, in memory and in the hunt's directory.
type huntLog struct {
	dir          string
	seedsFile    *os.File
	traitsFile   *os.File
	done         map[uint64]string // verdicts by number
	picker       hunt.Picker
	lastNovelRun uint64 // the latest run that showed a new trait
	runsThisCall int
	began        time.Time
	madeWith     results.PlanFile // the content of inputsName
}

// openHunt resumes the hunt in the directory, or starts one. It fails if another command started the hunt there.
func openHunt(location string, args []string, run results.PlanFile) (*huntLog, error) {
	head := "# reckon " + results.ShellJoin(plan.Secrets{}.MaskArguments(args)...) + "\n"
	unmasked := "# reckon " + results.ShellJoin(args...) + "\n" // as earlier releases wrote it
	if text, err := os.ReadFile(filepath.Join(location, seedsName)); err == nil {
		first, _, isWhole := strings.Cut(string(text), "\n")
		isSame := results.IsSameCommand(first+"\n", head) || results.IsSameCommand(first+"\n", unmasked)
		if isWhole && strings.HasPrefix(first, "#") && !isSame {
			return nil, fmt.Errorf("--result-location %s: has another hunt, of %s", location, strings.TrimPrefix(first, "# "))
		}
	}
	if err := launch.CheckSameSecrets(location, run.Secrets); err != nil {
		return nil, err
	}
	if err := results.MkdirAll(location); err != nil {
		return nil, cli.HarnessError(err)
	}
	c := &huntLog{dir: location, done: map[uint64]string{}, began: time.Now()}
	if err := c.openInputs(run); err != nil {
		return nil, err
	}
	shown := map[uint64][]string{}
	var e1, e2 error
	c.traitsFile, e1 = readAndAppend(filepath.Join(location, traitsName), func(line string) {
		number, thing, _ := strings.Cut(strings.TrimSpace(line), "\t")
		if n, err := strconv.ParseUint(number, 10, 64); err == nil {
			shown[n] = append(shown[n], thing)
		}
	})
	c.seedsFile, e2 = readAndAppend(filepath.Join(location, seedsName), func(line string) {
		head = ""
		if o, ok := readOutcome(line); ok {
			c.done[o.number] = o.verdict
			c.recordTraits(o, shown[o.number])
		}
	})
	if e2 == nil {
		_, e2 = c.seedsFile.WriteString(head)
	}
	return c, cli.HarnessError(errors.Join(e1, e2))
}

// readAndAppend calls line for each line of the file, and then opens it for appending. It creates a missing file.
// It removes an unfinished last line, as a full disk leaves one.
func readAndAppend(path string, line func(string)) (*os.File, error) {
	text, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	whole := bytes.LastIndexByte(text, '\n') + 1
	if whole < len(text) {
		if err := os.Truncate(path, int64(whole)); err != nil {
			return nil, err
		}
	}
	for l := range strings.Lines(string(text[:whole])) {
		line(l)
	}
	return os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o666)
}

func (l *huntLog) close() {
	l.seedsFile.Close() // writes are not buffered, so the error adds nothing
	l.traitsFile.Close()
}

// recordTraits records the traits that a run showed, and returns those that no earlier run had.
func (l *huntLog) recordTraits(o outcome, shown []string) (fresh []string) {
	if fresh = l.picker.AddTraits(o.NovelTry, shown); len(fresh) > 0 {
		l.lastNovelRun = o.number
	}
	return fresh
}

func (l *huntLog) hasRun(n uint64) bool { return l.done[n] != "" }

// add notes a run and what it showed, and removes its directory if it is valid.
func (l *huntLog) add(o outcome, shown []string, dir, command, reason string) error {
	l.done[o.number] = o.verdict
	l.runsThisCall++
	fresh := l.recordTraits(o, shown)
	var news strings.Builder
	for _, thing := range fresh {
		fmt.Fprintf(&news, "%d\t%s\n", o.number, history.Printable(thing))
	}
	if err := l.addInputs(dir); err != nil {
		return err
	}
	_, e1 := l.traitsFile.WriteString(news.String())
	_, e2 := l.seedsFile.WriteString(o.line())
	err := errors.Join(e1, e2)
	if o.verdict == results.StatusValid.String() {
		err = errors.Join(err, discard(dir))
	} else {
		fmt.Printf("seed %d: %s\n  %s\n  reckon %s\n", o.Seed, history.Printable(reason), dir, command)
	}
	fmt.Fprintln(os.Stderr, l.progress())
	printFirstSeen(fmt.Sprintf("with seed %d", o.Seed), fresh)
	return err
}

// progress returns the number of runs and of failures, including those of earlier calls, and this call's speed.
func (l *huntLog) progress() string {
	by := l.verdictCounts()
	return fmt.Sprintf("%s, %.1f a minute, %d not valid",
		seedCount(len(l.done)), float64(l.runsThisCall)/time.Since(l.began).Minutes(), len(l.done)-by[results.StatusValid.String()])
}

// verdictCounts returns how many runs have each verdict.
func (l *huntLog) verdictCounts() map[string]int {
	by := map[string]int{}
	for _, v := range l.done {
		by[v]++
	}
	return by
}

func seedCount(seeds int) string {
	if seeds == 1 {
		return "1 seed"
	}
	return fmt.Sprintf("%d seeds", seeds)
}

// conclude prints the totals, and returns the exit status.
func (l *huntLog) conclude() error {
	by := l.verdictCounts()
	valid := by[results.StatusValid.String()]
	invalid := by[results.StatusInvalid.String()]
	fmt.Printf("%s: %d valid, %d invalid, %d without a result; in %s\n",
		seedCount(len(l.done)), valid, invalid, len(l.done)-valid-invalid, l.dir)
	if n := l.picker.Seen(); n > 0 {
		fmt.Printf("they showed %d different log lines, errors, orders of events and of leaders, the last new one in run %d; %s has them\n",
			n, l.lastNovelRun, filepath.Join(l.dir, traitsName))
	}
	if invalid > 0 {
		fmt.Println("reckon shrink DIR reduces a run to the least that still fails")
		return cli.ExitStatus(results.StatusInvalid.Exit())
	}
	if valid == 0 {
		return cli.ExitStatus(results.StatusUnknown.Exit())
	}
	return nil
}
