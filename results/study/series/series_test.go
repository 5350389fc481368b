package series

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/moby/sys/reexec"
	"github.com/stretchr/testify/assert"
	"go.uber.org/goleak"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// TestMain has this program be a reckon that leaves a run with the verdict that its first argument names.
func TestMain(m *testing.M) {
	reexec.Register("reckon", func() {
		dir, _ := strings.CutPrefix(os.Args[len(os.Args)-1], "--result-location=")
		s := results.Summary{Verdict: results.Status(os.Args[1])}
		switch os.Args[1] {
		case "refused":
			fmt.Fprintln(os.Stderr, "reckon: unknown flag")
			os.Exit(2)
		case "hangs":
			interrupts := make(chan os.Signal, 1)
			signal.Notify(interrupts, os.Interrupt)
			for range 2 {
				fmt.Println("running")
				<-interrupts
			}
		case "waits":
			interrupts := make(chan os.Signal, 1)
			signal.Notify(interrupts, os.Interrupt)
			fmt.Println("ready")
			<-interrupts
			s.Interrupted = true
		}
		if err := leave(dir, s); err != nil {
			panic(err)
		}
		os.Exit(s.Verdict.Exit())
	})
	reexec.Register(interruptedRole, interruptedSeries)
	if reexec.Init() {
		return
	}
	goleak.VerifyTestMain(m)
}

// leave makes the directory of a run, as far as a series reads it.
func leave(path string, s results.Summary) error {
	dir, err := results.Create(path)
	if err != nil {
		return err
	}
	return errors.Join(dir.WritePlan(results.PlanFile{}), dir.WriteSummary(s), os.WriteFile(dir.Path(results.ReportFile), nil, 0o666))
}

// runs are made without processes: each leaves the verdicts of its plan, one after the other.
type runs struct {
	mu    sync.Mutex
	tried map[string]int
}

func (r *runs) plan(name string, verdicts ...results.Status) Plan {
	return Plan{Name: name, Start: func(_ context.Context, dir string) Exit {
		r.mu.Lock()
		defer r.mu.Unlock()
		v := verdicts[min(r.tried[name], len(verdicts)-1)]
		r.tried[name]++
		if v == "" {
			return Exit{Status: 2, Why: "exit status 2, after: panic"}
		}
		if err := leave(dir, results.Summary{Verdict: v}); err != nil {
			return Exit{Why: err.Error()}
		}
		return Exit{Status: v.Exit()}
	}}
}

// What says nothing about the store is set aside and made again, but not for ever; what is finished is not
// made again by the next call, and neither is what belongs to another shard.
func TestOnlyWhatIsMissingIsMade(t *testing.T) {
	const valid, invalid, inconclusive = results.StatusValid, results.StatusInvalid, results.StatusInconclusive
	f := &runs{tried: map[string]int{}}
	other := f.plan("other", valid)
	other.Elsewhere = true
	plans := []Plan{f.plan("valid", valid), f.plan("invalid", invalid), f.plan("busy", inconclusive, valid), f.plan("below/crashed", "", valid), f.plan("always", inconclusive), other}
	s := &Series{Location: t.TempDir(), Jobs: 3, Repeats: 2}
	var again []string
	s.Again = func(r Run, err error, aside string) error {
		again = append(again, fmt.Sprint(r.Name, " ", err != nil, " ", aside))
		return nil
	}
	if n := s.Missing(plans); n != 5 {
		t.Errorf("%d are missing, want 5", n)
	}
	for call, want := range []string{"map[always:3 below/crashed:2 busy:2 invalid:1 valid:1]", "map[always:6 below/crashed:2 busy:2 invalid:1 valid:1]"} {
		came := map[string]results.Status{}
		if err := All(t.Context(), s, slices.All(plans), func(i int, r Run, err error) error {
			assert.Equal(t, plans[i].Name, r.Name, "call %d", call)
			assert.Equal(t, call == 0 || r.Name == "always", r.New, "call %d", call)
			came[r.Name] = r.Summary.Verdict
			return err
		}); err != nil {
			t.Error(err)
		}
		got := fmt.Sprint(f.tried)
		assert.Equal(t, want, got, "call %d: want %s; came to %v", call, want, came)
		assert.Equal(t, "map[always:harness below/crashed:valid busy:valid invalid:invalid valid:valid]", fmt.Sprint(came),
			"call %d: want %s; came to %v", call, want, came)
	}
	slices.Sort(again)
	want := []string{ // the next call sets aside/always/3 aside before it begins
		"always false aside/always/1", "always false aside/always/2", "always false aside/always/4", "always false aside/always/5",
		"below/crashed true ", "busy false aside/busy/1",
	}
	if !slices.Equal(again, want) {
		t.Errorf("made again: %q", again)
	}
	if _, err := results.Open(filepath.Join(s.Location, "aside/busy/1")); err != nil {
		t.Error(err)
	}
	s.Lab = true // where it would only end so again
	if n := s.Missing(plans); n != 0 {
		t.Errorf("in the lab %d are missing", n)
	}
}

// A series ends at the first error, or when the caller has enough, and begins no run after that.
func TestSeriesEndsEarly(t *testing.T) {
	for _, why := range []error{ErrEnough, errors.New("the disk is full")} {
		f := &runs{tried: map[string]int{}}
		s := &Series{Location: t.TempDir()}
		handed := 0
		err := All(t.Context(), s, func(yield func(uint64, Plan) bool) {
			for n := uint64(1); yield(n, f.plan(fmt.Sprint(n), results.StatusInvalid)); n++ {
				handed++
			}
		}, func(n uint64, _ Run, err error) error {
			if n == 3 {
				return why
			}
			return err
		})
		assert.Equal(t, 2, handed, "handed %d", handed)
		assert.Len(t, f.tried, 3, "%d runs, %d handed out after the first", len(f.tried), handed)
		assert.Equal(t, why == ErrEnough, err == nil, "%d runs, %d handed out after the first", len(f.tried), handed)
	}
}

// An interrupt reaches the process, which keeps its record. That run is made again, unless it shows a
// violation; and no other begins.
func TestInterrupted(t *testing.T) {
	s := &Series{Location: t.TempDir(), Repeats: Usual}
	for _, verdict := range []results.Status{results.StatusUnknown, results.StatusInvalid} {
		ctx, interrupt := context.WithCancel(t.Context())
		waits := Plan{Name: verdict.String(), Start: func(ctx context.Context, dir string) Exit {
			e := Process{Args: []string{"waits", "--result-location=" + dir}, Line: func(string) { interrupt() }}.Run(ctx)
			run, err := results.Open(dir)
			if err == nil {
				err = run.WriteSummary(results.Summary{Verdict: verdict, Interrupted: true})
			}
			if err != nil {
				t.Error(err)
			}
			return e
		}}
		made := 0
		err := All(ctx, s, slices.All([]Plan{waits, {Name: "next"}}), func(_ int, r Run, err error) error {
			made++
			kept := err == nil
			assert.Equal(t, verdict == results.StatusInvalid, kept,
				"%s: %v, interrupted: %t", verdict, err, r.Summary.Interrupted)
			assert.True(t, r.Summary.Interrupted, "%s: %v, interrupted: %t", verdict, err, r.Summary.Interrupted)
			return err
		})
		assert.ErrorIs(t, err, ErrInterrupted, "%s", verdict)
		assert.Equal(t, 1, made, "%s", verdict)
		if _, there := s.CompletedRun(waits); there != (verdict == results.StatusInvalid) {
			t.Errorf("%s: need not be made again: %t", verdict, there)
		}
	}
}

// Reckon makes the runs; why it refuses one is the error.
func TestReckonMakesTheRuns(t *testing.T) {
	s := &Series{Location: t.TempDir()}
	r, err := s.One(t.Context(), Plan{Name: "a", Args: []string{"invalid"}})
	assert.NoError(t, err)
	assert.Equal(t, results.StatusInvalid, r.Summary.Verdict)
	assert.True(t, r.New)
	_, err = s.One(t.Context(), Plan{Name: "b", Args: []string{"refused"}})
	var none *Error
	if assert.ErrorAs(t, err, &none, "refused") {
		assert.Equal(t, 2, none.Status, "refused")
		assert.True(t, strings.HasSuffix(err.Error(), "b: it left no summary: exit status 2, after: unknown flag"),
			"refused: %v", err)
	}
}

func TestARunWithACompleteRecordIsNotRepeated(t *testing.T) {
	for phases, want := range map[string]int{"load": 1 + Usual, "start done": 1 + Usual, "load done": 1} {
		s := &Series{Location: t.TempDir(), Repeats: Usual}
		starts := 0
		_, err := s.One(t.Context(), Plan{Name: "run", Start: func(_ context.Context, dir string) Exit {
			starts++
			var events []byte
			for phase := range strings.FieldsSeq(phases) {
				event, _ := json.Marshal(history.NewPhase(history.PhaseName(phase)))
				events = append(append(events, event...), '\n')
			}
			err := errors.Join(os.Mkdir(dir, 0o777), os.WriteFile(filepath.Join(dir, results.PlanName), nil, 0o666),
				os.WriteFile(filepath.Join(dir, results.EventsFile), events, 0o666))
			if err != nil {
				t.Error(err)
			}
			return Exit{Status: 3, Why: "no space left on device"}
		}})
		assert.ErrorAs(t, err, new(*Error), "a record of the phases %s", phases)
		assert.Equal(t, want, starts, "a record of the phases %s", phases)
	}
}
