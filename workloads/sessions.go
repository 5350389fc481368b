package workloads

import (
	"fmt"
	"iter"
	"math/rand/v2"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
)

func init() {
	reckon.Workloads.Register(reckon.Word[reckon.Workload]{
		Name: "sessions",
		Doc: "clients that write, read back and delete: each on keys of its own, and all on shared ones; for " +
			"stores that need not be linearizable",
		New: func(fs *pflag.FlagSet) reckon.Workload {
			s := &sessions{}
			RateVar(fs, &s.rate)
			return s
		},
	})
}

// sessions is a load in which a client does eight things in turn, over and over:
//
//	write and read back a shared register, twice
//	write a key of its own that nobody wrote before, and read it
//	delete such a key that it wrote some turns ago, and read that: it must stay deleted
type sessions struct{ rate float64 }

const (
	// sharedKeys is how many registers all clients share.
	sharedKeys = 20
	// opsPerTurn is the number of operations in one turn of a client.
	opsPerTurn = 8
	// keyLifetimeTurns is the number of turns between writing a key and deleting it.
	keyLifetimeTurns = 5
	// maxTurns limits the turns of all clients together. Each turn leaves a key that is read through every node at the
	// end.
	maxTurns = 100_000
)

var _ reckon.Validator = (*sessions)(nil)

// Validate returns an error for a load that cannot be sent or whose history could not be checked.
func (ss *sessions) Validate(s reckon.Setting) error {
	if !(ss.rate > 0 && ss.rate <= 1e6) {
		return fmt.Errorf("--rate %v: must be above 0 and at most 1,000,000", ss.rate)
	}
	if n := ss.turnsPerClient(s) * len(s.Clients); n > maxTurns {
		return fmt.Errorf("--rate %v for %v would delete about %d keys, and the limit is %d; "+
			"lower --rate or --duration", ss.rate, s.Duration, n, maxTurns)
	}
	return nil
}

// turnsPerClient returns how many turns a client begins during the load.
func (ss *sessions) turnsPerClient(s reckon.Setting) int {
	return int(NewPace(s, ss.rate).Arrivals()/float64(opsPerTurn*max(len(s.Clients), 1))) + 1
}

func ownKey(client, n int) string { return fmt.Sprintf("d%d-%d", client, n) }

// isSessionKey reports whether the key is a shared register or one of ownKey.
func isSessionKey(key string) bool {
	client, n, _ := strings.Cut(key, "-")
	return isNumbered(key, "r") || (isNumbered(client, "d") && isNumbered(n, ""))
}

func (ss *sessions) Ops(s reckon.Setting, client int, rng *rand.Rand) iter.Seq[reckon.Op] {
	p := NewPace(s, ss.rate)
	return func(yield func(reckon.Op) bool) {
		shared := ""
		for seq := 0; ; seq++ {
			n := seq*len(s.Clients) + client
			op := reckon.Op{Stage: history.Load, Due: p.Due(n)}
			switch step, turn := seq%opsPerTurn, seq/opsPerTurn; step {
			case 0, 2:
				shared = "r" + strconv.Itoa(rng.IntN(sharedKeys))
				op.Kind = history.Write
				op.Key = shared
				op.Value = "v" + strconv.Itoa(n)
			case 1, 3:
				op.Key = shared
			case 4:
				op.Kind = history.Write
				op.Key = ownKey(client, turn)
				op.Value = "v" + strconv.Itoa(n)
			case 5:
				op.Key = ownKey(client, turn)
			case 6:
				op.Kind = history.Write
				op.Delete = true
				op.Key = ownKey(client, max(0, turn-keyLifetimeTurns))
			case 7:
				op.Key = ownKey(client, rng.IntN(max(0, turn-keyLifetimeTurns)+1))
			}
			if !yield(op) {
				return
			}
		}
	}
}

var _ reckon.FinalReader = (*sessions)(nil)

// Final reads every key.
func (ss *sessions) Final(s reckon.Setting) iter.Seq[reckon.Op] {
	return func(yield func(reckon.Op) bool) {
		read := func(key string) bool {
			return yield(reckon.Op{Stage: history.Final, Kind: history.Read, Key: key})
		}
		for k := range sharedKeys {
			if !read("r" + strconv.Itoa(k)) {
				return
			}
		}
		for client := range s.Clients {
			for n := range ss.turnsPerClient(s) {
				if !read(ownKey(client, n)) {
					return
				}
			}
		}
	}
}

// Checks verify convergence, the session guarantees of clients that stay with one node, and that deleted keys stay
// deleted.
func (ss *sessions) Checks(s reckon.Setting) []reckon.Check {
	return withOwnKeys(isSessionKey,
		convergenceCheck(s),
		HistoryCheck("lost-update", check.LostUpdate),
		HistoryCheck("sessions", func(h *reckon.History) check.Result { return check.Sessions(h, false) }),
		HistoryCheck("no-resurrection", check.NoResurrection),
		HistoryCheck("no-thin-air", check.NoThinAir),
		HistoryCheck("stale", check.Stale),
	)
}
