package workloads

import (
	"fmt"
	"iter"
	"math/rand/v2"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
)

func init() {
	reckon.Workloads.Register(reckon.Word[reckon.Workload]{
		Name: "lock",
		Doc: "writes under etcd's mutex and election, half of them fenced by the lock's key. " +
			"One holder in ten pauses to let its lease expire, by default for 3.5 s. That pause sets the p99",
		New: func(fs *pflag.FlagSet) reckon.Workload {
			l := &lock{}
			fs.Float64Var(&l.rate, "lock-rate", 10,
				"writes under a lock per second, over all clients")
			fs.IntVar(&l.locks, "locks", 20, "how many locks there are")
			return l
		},
	})
}

// lock writes to a lock's register while holding the lock. Even-numbered locks are fenced, and every other pair of
// locks is acquired by an election. Some holders pause for longer than their lease, like a process that is suspended or
// collects garbage (Kleppmann, How to do distributed locking, 2016). Without fencing, they then write although another
// client holds the lock.
type lock struct {
	rate  float64
	locks int
}

// The client pauses in one of every pauseEvery writes.
const pauseEvery = 10

// pause returns how long a client pauses. That is longer than its lock's lease, which is requested for two seconds.
// etcd looks for expired leases twice a second.
func (*lock) pause(s reckon.Setting) time.Duration {
	return max(2*time.Second, s.LeastLease()) + 1500*time.Millisecond
}

// minOpTimeout allows for an operation's own pause, after it has waited for two other holders that pause.
func (l *lock) minOpTimeout(s reckon.Setting) time.Duration { return 3 * l.pause(s) }

var _ reckon.Describer[reckon.WorkloadInfo] = (*lock)(nil)

func (l *lock) Info() reckon.WorkloadInfo {
	return reckon.WorkloadInfo{
		Needs:        []reckon.Feature{reckon.Transactions, reckon.Leases},
		MinOpTimeout: l.minOpTimeout,
	}
}

var _ reckon.Validator = (*lock)(nil)

// Validate returns an error for a load that cannot be sent.
func (l *lock) Validate(s reckon.Setting) error {
	switch minTimeout := l.pause(s) + time.Second; {
	case s.OpTimeout < minTimeout && !s.Recorded:
		return fmt.Errorf("--op-timeout %v: must be at least %v, because with --failure-timeout %v some lock holders "+
			"pause for %v to let their lock expire", s.OpTimeout, minTimeout, s.ElectionTimeout, l.pause(s))
	case !(l.rate > 0 && l.rate <= 10_000):
		return fmt.Errorf("--lock-rate %v: must be above 0 and at most 10,000", l.rate)
	case l.locks < 1 || l.locks > 10_000:
		return fmt.Errorf("--locks %d: must be from 1 to 10,000", l.locks)
	}
	return nil
}

func (l *lock) Ops(s reckon.Setting, client int, rng *rand.Rand) iter.Seq[reckon.Op] {
	return func(yield func(reckon.Op) bool) {
		for n := client; ; n += len(s.Clients) {
			i := rng.IntN(l.locks)
			key := fmt.Sprintf("locked/%d", i)
			value := fmt.Sprintf("K%d", n)
			name := history.LockPrefix
			if i/2%2 == 1 {
				name = history.ElectionPrefix
			}
			op := reckon.Op{
				Stage: history.Load, Kind: history.Write, Due: time.Duration(float64(n) / l.rate * float64(time.Second)),
				Lock: fmt.Sprintf("%s%d", name, i),
			}
			if n%pauseEvery == pauseEvery/2 {
				op.Paused = l.pause(s)
			}
			if i%2 == 0 {
				op.Txn = &history.Txn{Then: []history.Action{{Do: history.Put, Key: key, Value: value}}}
			} else {
				op.Key = key
				op.Value = value
			}
			if !yield(op) {
				return
			}
		}
	}
}

// Checks verify that each lock has one holder at a time, and that writes agree with their revisions.
func (*lock) Checks(reckon.Setting) []reckon.Check {
	return []reckon.Check{SharedCheck("lock", check.Lock), SharedCheck("revisions", check.Revisions)}
}
