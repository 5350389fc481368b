package judge

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"runtime"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/proc"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

// followArg is the second argument of the checking process that judges a run while it is recorded.
const followArg = "follow"

// Follow checks a run against the store's revisions while it is recorded, until ctx ends, and calls found with the
// first violation. It uses a low-priority child process. If that fails, only the early warning is lost, because the
// verdict comes from checking the whole record at the end.
func Follow(ctx context.Context, dir *results.Dir, found func(check.Result)) {
	cmd := proc.Command(Role, dir.Path(), followArg)
	pr, pw := io.Pipe()
	cmd.Stdout = pw
	readDone := make(chan struct{})
	go func() {
		defer close(readDone)
		var r check.Result
		if json.NewDecoder(pr).Decode(&r) == nil {
			found(r)
		}
		_, _ = io.Copy(io.Discard, pr)
	}()
	_ = proc.Run(cmd, func(ended <-chan struct{}) {
		select {
		case <-ended:
		case <-ctx.Done():
			_ = cmd.Process.Kill() // it may have ended by now
		}
	})
	pw.Close()
	<-readDone
}

// canJudgeLive reports whether a run of the plan can be judged while it is recorded.
func canJudgeLive(p *plan.Plan) bool {
	ordered := p.Setting.Revisions == reckon.GlobalRevisions && !p.Setting.Eventual
	return ordered && p.OneClock() && !p.Salvages()
}

// maxRecordingDelay is how long after its end an operation may be recorded.
const maxRecordingDelay = 2 * time.Second

// errFound ends following.
var errFound = errors.New("a violation was found")

// follow is the process that judges a run while it is recorded: it prints the violation that it
// finds, and ends.
func follow(ctx context.Context, path string, w io.Writer) error {
	runtime.GOMAXPROCS(1)
	proc.Nice(19) // use only the CPU time that the run leaves
	dir, err := results.Open(path)
	if err != nil {
		return err
	}
	p, _, err := dir.Plan()
	if err != nil || !canJudgeLive(p) {
		return err
	}
	soFar, err := results.OpenRecording(dir)
	if err != nil {
		return err
	}
	live := check.NewLive(soFar, p.Options.OpTimeout+maxRecordingDelay)
	err = results.FollowRecording(ctx, dir, func(o *history.Op) error {
		r := live.Take(o)
		if r == nil {
			return nil
		}
		return errors.Join(errFound, json.NewEncoder(w).Encode(r))
	})
	if errors.Is(err, errFound) {
		return nil
	}
	return err
}
