package check

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
)

// appendTxns reads transactions such as "a:x+1 a:y[1 2] !b:x+2": of one name each, appends and reads;
// ! is one that failed, ? one of unknown outcome; "a@3-5:x+1" began at 3 and ended at 5.
func appendTxns(text string) (all []AppendTxn) {
	at := map[string]int{}
	for word := range strings.FieldsSeq(strings.NewReplacer("[]", "[", " ]", "]").Replace(text)) {
		name, part, _ := strings.Cut(word, ":")
		name, times, _ := strings.Cut(name, "@")
		t := AppendTxn{Name: strings.Trim(name, "!?"), Outcome: history.OK}
		fmt.Sscanf(times, "%d-%d", &t.Call, &t.Return)
		switch name[0] {
		case '!':
			t.Outcome = history.Failed
		case '?':
			t.Outcome = history.Unknown
		}
		i, ok := at[t.Name]
		if !ok {
			i = len(all)
			at[t.Name] = i
			all = append(all, t)
		}
		p := AppendPart{}
		if key, value, is := strings.Cut(part, "+"); is {
			p.Key = key
			p.Value = value
		} else {
			key, list, _ := strings.Cut(part, "[")
			p.Key = key
			p.Read = true
			p.List = strings.FieldsFunc(list, func(r rune) bool { return r == ',' || r == ']' })
		}
		all[i].Parts = append(all[i].Parts, p)
	}
	return all
}

func TestCycles(t *testing.T) {
	for _, c := range []struct{ name, txns, want string }{
		{"in order", "a:x+1 b:x[1] b:x+2 c:x[1,2]", "valid serializable"},
		{"nothing was read", "a:x+1", "unknown"},
		{"of unknown outcome, and seen", "?a:x+1 b:x[1]", "valid"},
		{"of unknown outcome, and not seen", "?a:x+1 ?a:y+1 b:x[] b:y[]", "valid"},
		{"G1a", "!a:x+1 b:x[1]", "G1a"},
		{"G1a: a dirty update", "!a:x+1 b:x+2 c:x[1,2]", "G1a"},
		{"G1b", "a:x+1 a:x+2 b:x[1] c:x[1,2]", "G1b"},
		{"G1b: the rest was never read", "a:x+1 a:x+2 b:x[1]", "G1b"},
		{"G0", "a:x+1 a:y+1 b:x+2 b:y+2 c:x[1,2] c:y[2,1]", "G0"},
		{"G1c", "a:x+1 a:y[1] b:y+1 b:x[1]", "G1c"},
		{"G-single: a read skew", "a:x+1 a:y+1 b:x[1] b:y[] c:y[1]", "G-single"},
		{"G-single: an update is lost between a read and its append", "a:x[2,1] a:x+4 b:x+5 c:x[2,1,5,4] d:x+2 e:x+1", "G-single"},
		{"G-single: a part of an unknown transaction", "?a:x+1 ?a:y+1 b:x[1] b:y[]", "G-single"},
		{"G2: a write skew", "a:x[] a:y+1 b:y[] b:x+1 c:x[1] c:y[1]", "G2-item"},
		{"G2: a write skew that nobody read", "a:x+1 a:y[] b:y+1 b:x[]", "G2-item: a -rw y-> b -rw x-> a"},
		{"G2: two updates of one list, both unread", "a:x[] a:x+1 b:x[] b:x+2", "G2-item"},
		{"updates of one list that nobody read", "a:x[] a:x+1 b:x+2", "valid"},
		{"internal: the own append is missing", "a:x+1 b:x+2 b:x[1]", "internal"},
		{"internal: the own append is not the last", "a:x+1 b:x+2 b:x[2,1]", "internal"},
		{"internal: read before it was appended", "a:x[1] a:x+1", "internal"},
		{"internal: two reads differ", "a:x+1 b:x[] b:x[1]", "internal"},
		{"the own appends are seen", "a:x+1 b:x+2 b:x[1,2] b:x+3 b:x[1,2,3]", "valid"},
		{"the own appends in another order", "a:x+1 a:x+2 b:x+3 c:x[2,1,3]", "after what a appended later"},
		{"lists that contradict each other", "a:x+1 b:x+2 c:x[1] d:x[2,1]", "neither is the beginning"},
		{"a failed append that was repeated", "!a:x+1 b:x+1 b:x+2 c:x[1,2]", "valid serializable: 3"},
		{"one that failed when it was repeated", "a:x+1 a:x+2 !b:x+1 c:x[1,2]", "valid serializable: 3"},
		{"a failed append that took effect twice", "!a:x+1 b:x+1 c:x[1,1]", "invalid not serializable: 1 is in the list x twice"},
		{"an append of unknown outcome that was repeated", "?a:x+1 b:x+1 c:x[1]", "unknown validity check failed: 1 was appended to x twice, by a and b"},
		{"from nowhere", "a:x+1 b:x[7]", "nobody appended it"},
		{"in order of time", "a@1-2:x+1 b@3-4:x[1]", "valid strictly serializable"},
		{"an acknowledged append vanished", "a@1-2:x+1 b@3-4:x[]", "serializable, but not strictly: G-single-realtime: b -rw x-> a -rt-> b"},
		{"an append that was under way", "a@1-3:x+1 b@3-4:x[]", "valid"},
		{"an append of unknown outcome took effect late", "?a@1-2:x+1 b@3-4:x[] c@5-6:x[1]", "valid"},
		{"read before it was appended", "a@5-6:x+1 b@3-4:x[1]", "b read of x what a was called to append only later"},
		{"not serializable whatever the times are", "a@5-6:x+1 a@5-6:y[1] b@1-2:y+1 b@1-2:x[1]", ": G1c: "},
	} {
		r, who := Cycles(appendTxns(c.txns))
		if got := r.Verdict.String() + " " + r.Detail; !strings.Contains(got, c.want) {
			t.Errorf("%s: got %v by %v, want %s", c.name, r, who, c.want)
		}
	}
}

// drawnTxns returns up to six transactions on two lists, which were carried out one after the other. Then
// some answers are changed.
func drawnTxns(rng *rand.Rand) []AppendTxn {
	txns := make([]AppendTxn, 1+rng.IntN(6))
	timed := rng.IntN(3) > 0
	for i := range txns {
		t := &txns[i]
		t.Name = string(rune('a' + i))
		t.Outcome = history.OK
		if chance := rng.IntN(12); chance < 2 {
			t.Outcome = []history.Outcome{history.Unknown, history.Failed}[chance]
		}
		if timed {
			t.Call = time.Duration(1 + i*2 + rng.IntN(4))
			t.Return = t.Call + time.Duration(rng.IntN(6))
		}
		for n := range 1 + rng.IntN(3) {
			t.Parts = append(t.Parts, AppendPart{Key: []string{"x", "y"}[rng.IntN(2)], Read: rng.IntN(2) == 0, Value: fmt.Sprint(i*10 + n)})
		}
	}
	order := rng.Perm(len(txns))
	if rng.IntN(2) == 0 {
		slices.Sort(order)
	}
	lists := map[string][]string{}
	for _, i := range order {
		if txns[i].Outcome == history.Failed || txns[i].Outcome == history.Unknown && rng.IntN(2) == 0 {
			continue
		}
		for n := range txns[i].Parts {
			if p := &txns[i].Parts[n]; p.Read {
				p.List = slices.Clone(lists[p.Key])
			} else {
				lists[p.Key] = append(lists[p.Key], p.Value)
			}
		}
	}
	for range rng.IntN(3) {
		t := &txns[rng.IntN(len(txns))]
		p := &t.Parts[rng.IntN(len(t.Parts))]
		switch all := lists[p.Key]; {
		case !p.Read:
		case rng.IntN(8) == 0 && len(p.List) > 1:
			p.List[0], p.List[1] = p.List[1], p.List[0]
		default:
			p.List = slices.Clone(all[:rng.IntN(len(all)+1)])
		}
	}
	return txns
}

// explained reports whether an order of the transactions that are left, of which each begins before
// those end that follow it, gives every list that was read.
func explained(left []AppendTxn, lists map[string][]string) bool {
	certain := false
	for i, t := range left {
		certain = certain || t.Outcome == history.OK
		if slices.ContainsFunc(left, func(o AppendTxn) bool { return o.Outcome == history.OK && o.Return < t.Call }) {
			continue
		}
		now := map[string][]string{"x": lists["x"], "y": lists["y"]}
		fits := true
		for _, p := range t.Parts {
			if !p.Read {
				now[p.Key] = append(slices.Clone(now[p.Key]), p.Value)
			} else if t.Outcome == history.OK {
				fits = fits && slices.Equal(p.List, now[p.Key])
			}
		}
		if fits && explained(slices.Delete(slices.Clone(left), i, i+1), now) {
			return true
		}
	}
	return !certain // the others never took effect
}

// What the check says of small histories is what trying all orders says.
func TestCyclesAgainstAllOrders(t *testing.T) {
	verdicts := map[Verdict]int{}
	for seed := range uint64(20_000) {
		txns := drawnTxns(rand.New(rand.NewPCG(seed, 37)))
		r, who := Cycles(txns)
		verdicts[r.Verdict]++
		did := slices.DeleteFunc(slices.Clone(txns), func(t AppendTxn) bool { return t.Outcome == history.Failed })
		if valid := explained(did, nil); r.Verdict != Unknown && valid != (r.Verdict == Valid) {
			t.Fatalf("seed %d: %v by %v, and an order that explains it exists: %v\n%+v", seed, r, who, valid, txns)
		}
		if r.Verdict == Invalid && len(who) == 0 {
			t.Fatalf("seed %d: no evidence for %v", seed, r)
		}
	}
	assert.GreaterOrEqual(t, verdicts[Valid], 4000)
	assert.GreaterOrEqual(t, verdicts[Invalid], 4000)
}
