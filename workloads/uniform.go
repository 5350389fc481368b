package workloads

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"math"
	"math/rand/v2"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/history"
)

func init() {
	reckon.Workloads.Register(reckon.Word[reckon.Workload]{
		Name: "uniform",
		Doc:  "reads and writes of registers with uniformly random keys, at a fixed rate, however slowly the store answers",
		New:  func(fs *pflag.FlagSet) reckon.Workload { return uniformVars(fs) },
	})
}

// uniformVars declares the flags of uniform, which mixed shares.
func uniformVars(fs *pflag.FlagSet) *uniform {
	u := &uniform{flags: fs, rate: 100, callers: 256}
	flags.ChoiceVar(fs, &u.arrivalProcess, "arrival-process", "uniform", []string{"uniform", "poisson", closed},
		"how operations are spaced: evenly (uniform) or with exponential gaps (poisson). With closed, each caller "+
			"waits for its last answer, which measures peak throughput")
	parameterVar(fs, &u.rate, condition{"arrival-process", &u.arrivalProcess, []string{"uniform", "poisson"}}, "rate", "operations per second, over all clients")
	parameterVar(fs, &u.callers, condition{"arrival-process", &u.arrivalProcess, []string{closed}}, "in-flight", "callers of a closed arrival process, of all clients together (default 256)")
	u.keys.vars(fs)
	fs.Float64Var(&u.writes, "write-ratio", 0.5, "share of operations that write, 0 to 1")
	fs.IntVar(&u.maxKey, "max-key", 99, "the highest key; keys are numbered from 0")
	fs.IntVar(&u.size, "payload-size", 10, "size of each value, in bytes")
	return u
}

// closed is the arrival process of callers that wait for each answer.
const closed = "closed"

type uniform struct {
	flags          *pflag.FlagSet
	rate           float64
	arrivalProcess string
	callers        float64 // where that is closed
	keys           keys
	writes         float64
	maxKey, size   int
}

// mostRate is the highest rate that can be asked for, and more than any closed load reaches.
const mostRate = 1e6

// mostCallers bounds a closed load: each caller takes some 10 KiB.
const mostCallers = 100_000

// InFlight returns how many callers wait for answers; 0 where operations are due at times of their own.
func (u *uniform) InFlight() int {
	if u.arrivalProcess != closed {
		return 0
	}
	return int(u.callers)
}

// Validate returns an error for a load that cannot be offered or whose record could not be checked.
func (u *uniform) Validate(s reckon.Setting) error {
	if err := misplaced(u.flags); err != nil {
		return err
	}
	switch {
	case u.arrivalProcess == closed && !(u.callers >= 1 && u.callers <= mostCallers && u.callers == math.Trunc(u.callers)):
		return fmt.Errorf("--in-flight %v: must be a whole number from 1 to %s", u.callers, amount.Count(mostCallers))
	case !(u.rate > 0 && u.rate <= mostRate):
		return fmt.Errorf("--rate %v: must be above 0 and at most 1,000,000", u.rate)
	case !(u.writes >= 0 && u.writes <= 1):
		return fmt.Errorf("--write-ratio %v: must be from 0 to 1", u.writes)
	case u.maxKey < 0 || u.maxKey >= 1e7:
		return fmt.Errorf("--max-key %d: must be from 0 to 9,999,999", u.maxKey)
	case u.size < 1 || u.size > 1<<20:
		return fmt.Errorf("--payload-size %d: must be from 1 to 1,048,576", u.size)
	}
	if err := cmp.Or(u.keys.validate(), u.taken(s, 1)); err != nil {
		return err
	}
	return u.fits(u.unique(s, 1), u.size)
}

// aroundValues is more than a request has besides its values.
const aroundValues = 1 << 10

// taken returns an error where the store would refuse every request with so many values.
func (u *uniform) taken(s reckon.Setting, values int) error {
	if most := (s.LargestRequest - aroundValues) / values; s.LargestRequest > 0 && u.size > most && !s.Recorded {
		return fmt.Errorf("--payload-size %d: some requests have %d, and the store takes requests of %d bytes; at most %d", u.size, values, s.LargestRequest, max(0, most))
	}
	return nil
}

// unique is how many different values a run needs at most, where an arrival needs so many: they are
// unique, so that a read identifies its write. Poisson arrivals vary: ten standard deviations are
// enough.
func (u *uniform) unique(s reckon.Setting, each float64) float64 {
	rate := u.rate
	if u.arrivalProcess == closed {
		rate = mostRate
	}
	n := rate * s.Duration.Seconds()
	return each*(n+10*math.Sqrt(n)+float64(len(s.Clients))) + float64(u.preloaded(reckon.PreloadAttempts, 0))
}

// fits returns an error where values of that size are too small to be so many different ones.
func (u *uniform) fits(n float64, size int) error {
	if width := int(math.Ceil(math.Log(n) / math.Log(36))); size < width {
		return fmt.Errorf("--payload-size %d: too small for the %.0f unique values of this run; at least %d", u.size, n, width+u.size-size)
	}
	return nil
}

// An arrival is an operation without its kind.
type arrival struct {
	due    time.Duration // since the start of the load; 0 where its caller decides
	key    int
	write  bool
	number int // among those of all clients
}

// arrivals offers the client's share of the rate: every len(s.Clients)-th arrival if they are even,
// or else a Poisson process of its own (the sum of such processes is one with the sum of their
// rates).
func (u *uniform) arrivals(s reckon.Setting, client int, rng *rand.Rand) iter.Seq[arrival] {
	clients := len(s.Clients)
	return func(yield func(arrival) bool) {
		var at float64 // seconds since the load started
		for seq := 0; ; seq++ {
			n := seq*clients + client
			switch u.arrivalProcess {
			case "poisson":
				at += rng.ExpFloat64() * float64(clients) / u.rate
			case closed:
			default:
				at = float64(n) / u.rate
			}
			a := arrival{due: time.Duration(at * float64(time.Second)), number: n}
			drawn := u.keys.draw(rng, u.maxKey+1)
			a.write = rng.Float64() < u.writes
			a.key = u.keys.key(drawn, n, u.maxKey+1, a.write)
			if !yield(a) {
				return
			}
		}
	}
}

// Ops reads or writes a key with each arrival.
func (u *uniform) Ops(s reckon.Setting, client int, rng *rand.Rand) iter.Seq[reckon.Op] {
	return func(yield func(reckon.Op) bool) {
		for a := range u.arrivals(s, client, rng) {
			op := reckon.Op{Stage: history.Load, Due: a.due, Key: strconv.Itoa(a.key)}
			if a.write {
				op.Kind, op.Value = history.Write, u.value(u.preloaded(reckon.PreloadAttempts, 0)+a.number)
			}
			if !yield(op) {
				return
			}
		}
	}
}

// preloaded numbers the value that the attempt gives the key before the load.
func (u *uniform) preloaded(attempt, key int) int { return attempt*(u.maxKey+1) + key }

// Preload writes every key once; clients share the keys.
func (u *uniform) Preload(s reckon.Setting, client, attempt int) iter.Seq[reckon.Op] {
	return func(yield func(reckon.Op) bool) {
		for key := client; key <= u.maxKey; key += len(s.Clients) {
			op := reckon.Op{Stage: history.Preload, Kind: history.Write, Key: strconv.Itoa(key), Value: u.value(u.preloaded(attempt, key))}
			if !yield(op) {
				return
			}
		}
	}
}

// Final reads every key.
func (u *uniform) Final(reckon.Setting) iter.Seq[reckon.Op] {
	return func(yield func(reckon.Op) bool) {
		for key := range u.maxKey + 1 {
			if !yield(reckon.Op{Stage: history.Final, Kind: history.Read, Key: strconv.Itoa(key)}) {
				return
			}
		}
	}
}

// value returns the n-th unique value of the payload's size.
func (u *uniform) value(n int) string { return uniqueValue(n, u.size) }

// uniqueValue is n in base 36, padded on the left to 13 digits, which hold any int64, or to the
// size, and filled up with dots.
func uniqueValue(n, size int) string {
	id := strconv.FormatInt(int64(n), 36)
	width := min(size, 13)
	return strings.Repeat("0", max(0, width-len(id))) + id + strings.Repeat(".", size-width)
}

// Checks verify what the store guarantees of registers: replicas agree, acknowledged writes are
// durable, and operations are linearizable. A store whose members may differ for a while is held to
// what is left of that.
//
// Of a store that cannot hash its state, or keeps no account of its changes that all members share,
// there is nothing to compare: final reads through every member then show alone whether writes were
// lost.
func (u *uniform) Checks(s reckon.Setting) (all []reckon.Check) {
	if s.Eventual {
		all = append(all,
			converges(s),
			pure("lost-update", check.LostUpdate),
			pure("sessions", func(h *reckon.History) check.Result { return check.Sessions(h, false) }),
			pure("no-thin-air", check.NoThinAir),
			pure("stale", check.Stale))
	}
	shared := s.Revisions != reckon.LocalRevisions
	if s.Hasher && shared {
		all = append(all, reckon.Check{Name: "replicas", Unobserved: true, Packed: true, Run: func(_ context.Context, h *reckon.History) check.Result { return check.Replicas(h, s.Nodes) }})
	}
	if !s.Historian && !s.Eventual {
		c := pure("lost-update", check.LostUpdate)
		c.ByKey = true
		all = append(all, c)
	}
	if s.Historian && shared {
		durable := check.Durable
		if s.Revisions == reckon.GlobalRevisions && !s.Eventual {
			durable = check.DurableInOrder
		}
		c := pure("durable", durable)
		c.Packed, c.ByKey = true, true
		all = append(all, c)
	}
	return append(all, reckon.Check{Name: "linearizable", Packed: true, ByKey: true, Run: func(ctx context.Context, h *reckon.History) check.Result {
		return check.Linearizable(ctx, h, check.Bounds{})
	}})
}
