package crashstates

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strconv"
	"time"

	"github.com/moby/sys/reexec"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/machine/proc"
	"github.com/reckon-bench/reckon/reckon/machine/volume"
	"github.com/reckon-bench/reckon/results"
)

// role is the program name under which reckon's binary tests the images of a recorded run.
const role = "reckon-crash-states"

// resultsFile is the file in the run's directory that holds the result of each image.
const resultsFile = "crash-states.json"

func init() { reexec.Register(role, judgeMain) }

// judgeMain is the first process of the private tree: reckon-crash-states DIR IMAGES ONLY JOBS SEED.
func judgeMain() {
	proc.SurviveClosedOutput()
	ctx, stop := signal.NotifyContext(context.Background(), proc.Interrupts()...)
	defer stop()
	found, err := judgeAll(ctx, os.Args[1], os.Args[2:])
	switch {
	case errors.Is(err, context.Canceled):
		fmt.Fprintln(os.Stderr, "reckon: interrupted; nothing more is tried")
		os.Exit(results.StatusUnknown.Exit())
	case err != nil:
		fmt.Fprintln(os.Stderr, "reckon:", err)
		if errors.As(err, new(usageError)) {
			os.Exit(cli.UsageStatus)
		}
		os.Exit(cli.HarnessStatus)
	case found:
		os.Exit(1)
	}
}

// startTimeout is how long a store may take to start on an image.
const startTimeout = 20 * time.Second

// judgeAll tries the images, and reports whether a write is missing or the store did not start.
func judgeAll(ctx context.Context, path string, args []string) (found bool, err error) {
	if err := host.Settle(); err != nil {
		return false, err
	}
	var n [3]int
	for i := range n {
		if n[i], err = strconv.Atoi(args[i]); err != nil {
			return false, err
		}
	}
	seed, err := strconv.ParseUint(args[3], 10, 64)
	if err != nil {
		return false, err
	}
	images := n[0]
	only := n[1]
	jobs := n[2]
	dir, err := results.Open(path)
	if err != nil {
		return false, err
	}
	defer dir.Close()
	s, from, to, err := loadSubject(dir)
	if err != nil {
		return false, err
	}
	all, err := enumerate(s.Requests, from, to, max(images, only), seed)
	if err != nil {
		return false, err
	}
	if only > 0 {
		s.Keep = true
		all = slices.DeleteFunc(all, func(x Image) bool { return x.Number != only })
	}
	var done []result
	begun := time.Now()
	err = s.Judge(ctx, all, jobs, func(r result) {
		done = append(done, r)
		if len(done)%50 == 0 {
			fmt.Fprintf(os.Stderr, "%d of %d images, %.1f a second\n", len(done), len(all), float64(len(done))/time.Since(begun).Seconds())
		}
	})
	if err != nil {
		return false, err
	}
	slices.SortFunc(done, func(a, b result) int { return a.Number - b.Number })
	if only == 0 {
		text, err := json.MarshalIndent(done, "", " ")
		if err == nil {
			err = dir.WriteFile(resultsFile, append(text, '\n'))
		}
		if err != nil {
			return false, err
		}
	}
	return printResults(os.Stdout, done, path, seed, s, time.Since(begun)), nil
}

// usageError reports that a run is not suitable for crash-states.
type usageError struct{ error }

// loadSubject returns the store whose disk was recorded, and the start and end of the load.
func loadSubject(dir *results.Dir) (s *Subject, from, to time.Time, err error) {
	p, _, err := dir.PlanWithSecrets()
	if err != nil {
		return nil, from, to, err
	}
	if reckon.AbilitiesOf(p.System).Historian == nil {
		return nil, from, to, usageError{fmt.Errorf("system %s has no change history to compare acknowledged writes "+
			"with; use etcd", p.Args.System)}
	}
	if len(p.Members) != 1 || !p.Options.RecordDisks {
		return nil, from, to, usageError{fmt.Errorf("%s is not a single-node run with a recorded disk; "+
			"reckon crash-states etcd uniform makes such a run", dir)}
	}
	if p.DiscardsHistory() {
		return nil, from, to, usageError{fmt.Errorf("the store of %s discarded old revisions, "+
			"so it cannot tell which writes it has; leave compaction out", dir)}
	}
	requests, err := volume.ReadDeviceRecording(volume.Recording(dir.Path(results.ScratchDir, volume.Images), p.Members[0].Name))
	if err != nil {
		return nil, from, to, fmt.Errorf("read what was written to the disk: %w", err)
	}
	h, _, err := dir.History()
	if err != nil {
		return nil, from, to, err
	}
	var epoch time.Time
	for _, e := range h.Events {
		if t, ok := e.Epoch(); ok {
			epoch = t
		}
	}
	begin, loaded := h.PhaseStart("load")
	end, drained := h.PhaseStart("drain")
	if epoch.IsZero() || !loaded || !drained {
		return nil, from, to, errors.New("the run ended before its load did")
	}
	scratch, err := dir.Scratch("crash-states")
	return &Subject{
		System: systemFactory(dir), Member: p.Members[0], Requests: requests, Ops: h.Ops, Epoch: epoch,
		Scratch: scratch, Patience: startTimeout,
	}, epoch.Add(begin), epoch.Add(end), err
}

// systemFactory returns a function that creates a new instance of the run's system.
func systemFactory(dir *results.Dir) func() (reckon.System, error) {
	return func() (reckon.System, error) {
		p, _, err := dir.PlanWithSecrets()
		if err != nil {
			return nil, err
		}
		return p.System, nil
	}
}

const maxPrintedFindings = 10

// classLabels say which of the writes since the last flush reach the disk.
var classLabels = map[class]string{
	inOrder:   "the first",
	reordered: "any",
	torn:      "any of their sectors",
}

// printResults prints a table of the images by class, and then the first findings. It reports whether there were any.
func printResults(w io.Writer, done []result, path string, seed uint64, s *Subject, took time.Duration) (found bool) {
	flushes := 0
	acknowledged := 0
	for _, q := range s.Requests {
		if q.Data == nil {
			flushes++
		}
	}
	for i := range s.Ops {
		if durable(&s.Ops[i]) {
			acknowledged++
		}
	}
	fmt.Fprintf(w, "%d writes and %d flushes of the disk; %d writes of clients were acknowledged\n\n",
		len(s.Requests)-flushes, flushes, acknowledged)
	out := human.LeftColumns(w)
	fmt.Fprintln(out, "writes since the last flush that reached the disk\timages\t"+
		"all acknowledged writes there\tsome missing\tdoes not start")
	for _, class := range classes {
		var n, lost, failed int
		for _, r := range done {
			if r.Class != class {
				continue
			}
			n++
			if r.Failed != "" {
				failed++
			} else if len(r.Lost) > 0 {
				lost++
			}
		}
		fmt.Fprintf(out, "%s\t%d\t%d\t%d\t%d\n", classLabels[class], n, n-lost-failed, lost, failed)
	}
	out.Flush()
	fmt.Fprintf(w, "\n%d images in %v\n", len(done), took.Round(time.Second))
	return printFindings(w, done, path, seed)
}

// printFindings prints the first images that failed, each with a command to repeat it. It reports whether any failed.
func printFindings(w io.Writer, done []result, path string, seed uint64) (found bool) {
	left := maxPrintedFindings
	for _, r := range done {
		if r.Failed == "" && len(r.Lost) == 0 {
			continue
		}
		found = true
		if left--; left < 0 {
			continue
		}
		why := r.Failed
		if why == "" {
			why = fmt.Sprintf("%d of %d acknowledged writes are missing, the first: %s", len(r.Lost), r.Checked, r.Lost[0])
		}
		fmt.Fprintf(w, "\nimage %d (%s, %d of %d sectors): %s\n  again: reckon crash-states %s --only %d --seed %d\n",
			r.Number, r.Class, r.Kept, r.Of, history.Printable(why), results.Quote(path), r.Number, seed)
	}
	return found
}
