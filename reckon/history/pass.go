package history

import "time"

// A Pass is one operation of Kibishii's workers, in which each generated or verified its tree of files.
type Pass struct {
	ID      string `json:"id"`
	Command string `json:"command"` // "generate" or "verify"
	Number  int32  `json:"number"`  // the number of the pass in the files
	Stage   string `json:"stage"`   // as of an Op: "preload", "load" or "final"

	Call   time.Duration `json:"call"`   // when the command was given, since the epoch
	Return time.Duration `json:"return"` // when its outcome was known

	// Outcome is the operation's status in the store: OK where every node that started succeeded,
	// Failed where the operation ended otherwise, and Unknown where its end was not observed.
	Outcome Outcome `json:"outcome"`
	Error   string  `json:"error,omitempty"` // why it is not OK

	// The operation's own lists at its end: which nodes were there when it started, which have
	// reported a result, and which result.
	Starting   []string `json:"starting"`
	Completed  []string `json:"completed"`
	Successful []string `json:"successful"`
	Failing    []string `json:"failing"`
	// Counts are how many nodes the operation itself says started and completed; nil where its end
	// was not observed, and in records of earlier releases.
	Counts *PassCounts `json:"counts,omitempty"`

	Nodes   []PassNode `json:"nodes"`   // every node that started, or reported the operation, each once
	Retries int        `json:"retries"` // of requests to the store that the caller had to repeat
	// Stood is the longest stall of coordination: work was left, but no key of the operation showed progress. It
	// counts from Call. Earlier releases took any report for progress, and the first ones counted from when the store
	// had acknowledged the command.
	Stood time.Duration `json:"stood"`
}

// PassCounts are an operation's own counts.
type PassCounts struct {
	Starting  int `json:"starting"`
	Completed int `json:"completed"`
}

// A PassNode is one worker's part in a pass.
type PassNode struct {
	Node  string `json:"node"`
	Host  string `json:"host,omitempty"`
	State string `json:"state"` // "success", "failed", "lost" (its lease ran out) or "not completed"
	// Started is when its first status was observed, since the epoch.
	Started   time.Duration `json:"started,omitempty"`
	Completed time.Duration `json:"completed,omitempty"` // when its result was observed
	Worked    time.Duration `json:"worked,omitempty"`    // how long it spent on its tree; 0 if unknown
	Error     string        `json:"error,omitempty"`

	Files     int64 `json:"files"` // files generated, or verified and found correct
	Dirs      int64 `json:"dirs"`
	Bytes     int64 `json:"bytes"`
	Missing   int64 `json:"missing,omitempty"`
	Corrupted int64 `json:"corrupted,omitempty"`
	Extra     int64 `json:"extra,omitempty"`

	// Rechecked counts the intact files of a worker that came back, and verified its tree before this generate. The
	// damage in a generate is what that verification found.
	Rechecked int64 `json:"rechecked,omitempty"`

	Damage []Damage `json:"damage,omitempty"` // the first damaged paths
	More   int64    `json:"more,omitempty"`   // how many more are damaged
}

// Damage describes what is wrong with one path of a tree.
type Damage struct {
	Path string `json:"path"`
	What string `json:"what"`
	// Size is how many bytes the file should have, and Wrong the ranges that differ, where they are
	// known.
	Size  int64        `json:"size,omitempty"`
	Wrong []WrongBytes `json:"wrong,omitempty"`
	// Copied is true if the worker has a copy of the file as it was when it first found damage there.
	Copied bool `json:"copied,omitempty"`
}

// WrongBytes are a range of a file that differs from what it should be.
type WrongBytes struct {
	Off  int64  `json:"off"`
	Len  int64  `json:"len"`
	From Source `json:"from"`
}

// A Source is the origin of wrong bytes.
type Source string

// The sources.
const (
	Stale       Source = "stale"        // the same file, of another generation
	SameFile    Source = "same file"    // another offset in it
	AnotherFile Source = "another file" // another file of the same tree
	AnotherTree Source = "another tree"
	ZeroBytes   Source = "zeros"
	ChangedBits Source = "changed bits"
	NoSource    Source = "no known origin"
)

// LastCompletion returns when the last result was observed; Call where there was none.
func (p *Pass) LastCompletion() time.Duration {
	last := p.Call
	for _, n := range p.Nodes {
		last = max(last, n.Completed)
	}
	return last
}

// WorkerExited is the Step of a Worked event without a pass: the worker's process ended by itself. Detail says how.
const WorkerExited Step = "exited"

// NewWorkerExited records that the worker's process ended, and that no fault caused it.
func NewWorkerExited(worker, how string) Event {
	return Event{Kind: Worked, Subject: worker, Detail: how, Step: WorkerExited}
}

// Reconciling marks a Worked event as that of a worker which finds its commands after a restore of the store.
func (e Event) Reconciling() Event {
	e.Data = data{"reconciles": 1}
	return e
}

// Reconciles reports whether the event has that mark. The workers of earlier releases could miss commands.
func (e Event) Reconciles() bool { return e.Data["reconciles"] != 0 }
