package judge

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A class is the records of one list that mean the same kind of thing.
type class struct {
	name, list string
	at         []int // places in the list
}

func (c class) middle() int { return c.at[len(c.at)/2] }

// fullest returns the place of the record in which most can be changed: of transactions and notices
// the longest, of others the one in the middle.
func (c class) fullest(h *history.History) int {
	size := func(i int) int {
		switch {
		case c.list == "Ops" && h.Ops[i].Txn != nil:
			return len(h.Ops[i].AppendJSON(nil))
		case c.list == "Notices":
			return len(h.Notices[i].Changes)
		}
		return 0
	}
	best := c.middle()
	for _, i := range c.at {
		if size(i) > size(best) {
			best = i
		}
	}
	return best
}

// classes sorts the records.
func classes(h *history.History) (all []class) {
	by := map[string]*class{}
	add := func(list, name string, i int) {
		if by[name] == nil {
			by[name] = &class{name: name, list: list}
		}
		by[name].at = append(by[name].at, i)
	}
	for i, o := range h.Ops {
		kind := o.Kind.String()
		switch {
		case o.Verb != history.Data:
			kind = o.Verb.String()
		case o.Txn != nil && o.Txn.IsRange():
			kind = "range"
		case o.Txn != nil:
			kind = "txn"
		case o.Delete:
			kind = "delete"
		}
		add("Ops", fmt.Sprintf("op:%s-%s-%s", o.Stage, kind, o.Outcome), i)
	}
	used := map[string]bool{}
	for _, o := range h.Ops {
		used[o.Key] = true
	}
	for i, e := range h.Events {
		name := "event:" + string(e.Kind)
		switch {
		case e.Kind == history.Phase:
			name += "-" + strings.Fields(e.Subject)[0]
		case e.Kind == history.Verified:
			name += "-" + string(e.End)
		case e.Kind == history.Worked:
			name += "-" + strings.ReplaceAll(string(e.Step), " ", "-")
		case e.Kind == history.Leads && e.Subject == "":
			name += "-none"
		}
		add("Events", name, i)
	}
	for i, c := range h.Changes {
		name := "change:of-clients"
		if !used[c.Key] {
			name = "change:of-others"
		}
		if c.Deleted {
			name += "-deleted"
		}
		add("Changes", name, i)
	}
	for i, p := range h.Passes {
		add("Passes", fmt.Sprintf("pass:%s-%s-%s", p.Command, p.Stage, p.Outcome), i)
	}
	for i, n := range h.Notices {
		add("Notices", "notice:"+string(n.Kind), i)
	}
	for _, name := range slices.Sorted(maps.Keys(by)) {
		all = append(all, *by[name])
	}
	return all
}

// A mutation changes one field of a record.
type mutation struct {
	field, how string
	apply      func(record reflect.Value)
}

// mutations returns the lies about the value, which is at the path in a record.
func mutations(t *testing.T, v reflect.Value, path string, visited map[string]bool) (all []mutation) {
	add := func(how string, to func(reflect.Value)) {
		all = append(all, mutation{strings.TrimPrefix(path, "."), how, to})
	}
	below := func(step string, v reflect.Value, reach func(reflect.Value) reflect.Value) {
		for _, m := range mutations(t, v, path+step, visited) {
			all = append(all, mutation{m.field, m.how, func(r reflect.Value) { m.apply(reach(r)) }})
		}
	}
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			visited[v.Type().Name()+"."+v.Type().Field(i).Name] = true
			below("."+v.Type().Field(i).Name, v.Field(i), func(r reflect.Value) reflect.Value { return r.Field(i) })
		}
	case reflect.String:
		for _, s := range []string{"", "zz", "n2", "c1", "n1>n2"} {
			if s != v.String() {
				add(fmt.Sprintf("is %q", s), func(r reflect.Value) { r.SetString(s) })
			}
		}
	case reflect.Bool:
		add("is flipped", func(r reflect.Value) { r.SetBool(!r.Bool()) })
	case reflect.Int, reflect.Int32, reflect.Int64:
		by := []int64{1, -1, 1_000_000}
		if v.Type() == reflect.TypeFor[time.Duration]() {
			by = []int64{int64(time.Hour), -int64(time.Hour), int64(20 * time.Second)}
		}
		for _, d := range by {
			add(fmt.Sprintf("is off by %+d", d), func(r reflect.Value) { r.SetInt(r.Int() + d) })
		}
		add("is 0", func(r reflect.Value) { r.SetInt(0) })
	case reflect.Uint64:
		add("is off by +1000000", func(r reflect.Value) { r.SetUint(r.Uint() + 1_000_000) })
	case reflect.Float64:
		add("is off by +0.5", func(r reflect.Value) { r.SetFloat(r.Float() + 0.5) })
	case reflect.Uint8:
		for n := range uint64(3) {
			add(fmt.Sprintf("is %d", n), func(r reflect.Value) { r.SetUint(n) })
		}
	case reflect.Slice:
		all = append(all, sliceLies(v, path)...)
		if v.Len() > 0 {
			below("[]", v.Index(0), func(r reflect.Value) reflect.Value { return r.Index(0) })
		}
	case reflect.Pointer:
		add("is missing", func(r reflect.Value) { r.SetZero() })
		if !v.IsNil() {
			below("", v.Elem(), func(r reflect.Value) reflect.Value { return r.Elem() })
		}
	case reflect.Map:
		all = append(all, numberLies(v, path)...)
	default:
		t.Errorf("%s is a %s, about which nobody knows how to lie", path, v.Kind())
	}
	return all
}

func sliceLies(v reflect.Value, path string) (all []mutation) {
	path = strings.TrimPrefix(path, ".")
	all = append(all, mutation{path, "has one more", func(r reflect.Value) {
		if r.Len() > 0 {
			r.Set(reflect.Append(r, r.Index(0)))
		} else {
			r.Set(reflect.Append(r, reflect.Zero(r.Type().Elem())))
		}
	}})
	if v.Len() > 0 {
		all = append(all,
			mutation{path, "lacks one", func(r reflect.Value) { r.Set(r.Slice(1, r.Len())) }},
			mutation{path, "is missing", func(r reflect.Value) { r.SetZero() }})
	}
	return all
}

// numberLies are lies about the numbers of an event.
func numberLies(v reflect.Value, path string) (all []mutation) {
	names := v.MapKeys()
	slices.SortFunc(names, func(a, b reflect.Value) int { return strings.Compare(a.String(), b.String()) })
	seen := map[string]bool{}
	for _, name := range names {
		at := strings.TrimPrefix(path, ".") + "." + name.String()
		if b, _, histogram := strings.Cut(at, "_le_"); histogram {
			at = b + "_le"
		}
		if seen[at] {
			continue
		}
		seen[at] = true
		is := v.MapIndex(name).Float()
		for _, to := range []float64{is + 1, is + 0.5, is*1000 + 1e6, -1 - is, 0} {
			if to != is {
				all = append(all, mutation{at, fmt.Sprintf("is %v, not %v", to, is), func(r reflect.Value) {
					r.SetMapIndex(name, reflect.ValueOf(to))
				}})
			}
		}
		all = append(all, mutation{at, "is missing", func(r reflect.Value) { r.SetMapIndex(name, reflect.Value{}) }})
	}
	return all
}

// kindLies drop, repeat, move and swap records of each class.
func kindLies(h *history.History) (all []lie) {
	list := func(h *history.History, name string) reflect.Value {
		return reflect.ValueOf(h).Elem().FieldByName(name)
	}
	for _, c := range classes(h) {
		tell := func(how string, do func(l reflect.Value)) {
			all = append(all, lie{c.name, "(" + how + ")", "", func(h *history.History) bool { do(list(h, c.list)); return true }})
		}
		tell("drop", func(l reflect.Value) { remove(l, c.middle()) })
		tell("drop the first", func(l reflect.Value) { remove(l, c.at[0]) })
		tell("drop all", func(l reflect.Value) {
			for _, i := range slices.Backward(c.at) {
				remove(l, i)
			}
		})
		tell("repeat", func(l reflect.Value) { l.Set(reflect.Append(l, l.Index(c.middle()))) })
		tell("move", func(l reflect.Value) {
			x := reflect.ValueOf(l.Index(c.middle()).Interface())
			remove(l, c.middle())
			l.Set(reflect.AppendSlice(reflect.Append(reflect.MakeSlice(l.Type(), 0, l.Len()+1), x), l))
		})
		if first, last := c.at[0], c.at[len(c.at)-1]; first != last {
			tell("swap", func(l reflect.Value) { reflect.Swapper(l.Interface())(first, last) })
			tell("swap times", func(l reflect.Value) {
				for _, f := range []string{"At", "Due", "Call", "Return", "Revision"} {
					if a := l.Index(first).FieldByName(f); a.IsValid() {
						b := l.Index(last).FieldByName(f)
						x := a.Int()
						a.SetInt(b.Int())
						b.SetInt(x)
					}
				}
			})
		}
	}
	return all
}

func remove(l reflect.Value, i int) {
	l.Set(reflect.AppendSlice(l.Slice(0, i), l.Slice(i+1, l.Len())))
}

// excuse returns the entry of harmless that the lie falls under, and its reason.
func excuse(l lie) (at, reason string) {
	kind, _, _ := strings.Cut(l.class, ":")
	outcome := l.class[strings.LastIndexByte(l.class, '-')+1:]
	for _, at := range []string{l.class + " " + l.field, kind + " " + l.field, l.class + " *", kind + ":*-" + outcome + " " + l.field} {
		if reason := harmless[at]; reason != "" {
			return at, reason
		}
	}
	return "", ""
}

// Reasons that several lies share.
const (
	notReplayed = "checks only use whether a probe was answered; revisions are checked in the store's own history"
	oneOfMany   = "members are probed repeatedly, and no verdict depends on one probe; the validity check `serving` requires the answers that matter"
	unknownWay  = "only the client knows through which of its members it sent an operation that was not answered"
)

// harmless are the lies that may stay valid, by class or kind of record and field, and why.
var harmless = map[string]string{
	"event Detail":                              proseOnly,
	"event Finding":                             proseOnly,
	"event:metrics *":                           "a member's own metrics are for readers; only a start time that several samples keep across a kill changes a verdict",
	"event:noise *":                             "the activity of the machine is only shown beside the measures",
	"event:leads Data.term":                     "terms are only compared with each other, so another number for the same term is as good",
	"event:driver Data.lag_p50_us":              lagAgain,
	"event:driver Data.lag_p99_us":              lagAgain,
	"event:driver Data.lag_max_us":              lagAgain,
	"event:links Data.late_p50_us":              fabricAlone,
	"event:links Data.late_p99_us":              fabricAlone,
	"event:links Data.late_max_us":              fabricAlone,
	"event:path Data.corrupted":                 notCounted,
	"event:path Data.duplicated":                notCounted,
	"event:path Data.reordered":                 notCounted,
	"event:probe Data.fewest":                   worked,
	"event:probe Data.lost":                     within,
	"event:probe Data.most":                     worked,
	"event:probe Data.p99_ms":                   "on a busy machine the slowest of ten probes may be late; only its time-out limits it",
	"event:struck Data.took_s":                  "earlier releases did not record it; another value moves the injection within the limits that the plan and the observed effects set",
	"event:struck Data.tries":                   "how often an injection was tried is for readers",
	"event:phase-build Data.unix_s":             "the time of day at which the run began is for readers; nothing is measured by it",
	"event:phase-done Data.notices":             "earlier releases did not record it; where there are notices, their number is checked",
	"event:phase-done At":                       "nothing is measured up to this time; a phase that takes too long is found",
	"op:probe-read-ok Version":                  notReplayed,
	"op:probe-read-ok (drop)":                   oneOfMany,
	"op:probe-read-ok (drop the first)":         oneOfMany,
	"op:probe-read-failed (swap times)":         oneOfMany,
	"op:probe-read-failed (drop)":               oneOfMany,
	"op:probe-read-failed (drop the first)":     oneOfMany,
	"op:probe-read-failed (drop all)":           oneOfMany,
	"event:served (drop the first)":             "a fault of links may or may not keep a member from serving; tests of `cmd/reckon` compute which it was from the operations of real runs",
	"change:of-others Key":                      ofOthers,
	"change:of-others Value":                    ofOthers,
	"change:of-others-deleted Key":              ofOthers,
	"change:of-others-deleted Revision":         ofOthers,
	"op Error":                                  "the text of an error is for readers; an operation that did not succeed and has none is found",
	"op (move)":                                 lineOrder,
	"op (swap)":                                 lineOrder,
	"event (move)":                              lineOrder,
	"event (swap)":                              lineOrder,
	"event:hash (swap times)":                   phaseOrder,
	"event:path (swap times)":                   phaseOrder,
	"event:probe (swap times)":                  phaseOrder,
	"event:up (swap times)":                     phaseOrder,
	"event:verified-struck (swap times)":        "both observations still lie after both effects and before the final reads",
	"event:verified-struck (repeat)":            "an effect may be observed twice",
	"event:verified-healed (repeat)":            "an effect may be observed twice",
	"event:phase-build At":                      "the run's first event, some microseconds after its epoch; nothing is measured by it",
	"event:verified-struck At":                  stillBefore,
	"event:verified-healed At":                  stillBefore,
	"notice:events Changes[].Created":           "a deletion has no revision of creation to compare with; of other changes a wrong one is found",
	"op:load-txn-failed Paused":                 "how long a client stood still depends on the lease; that it did is compared with the plan",
	"event:worked-started (drop)":               "a worker that is killed during the pass may not have reported that it began",
	"change:of-others (drop)":                   partOfOne,
	"change:of-others-deleted (drop)":           partOfOne,
	"change:of-others-deleted (drop the first)": partOfOne,
	"change:of-others-deleted (drop all)":       partOfOne,
	"pass Counts":                               "earlier releases did not record it",
	"pass Nodes[].Host":                         "earlier releases did not record it; a wrong host is found",
	"pass Nodes[].Started":                      "a worker may finish before it was seen to begin",
	"pass Nodes[].Rechecked":                    "only the worker knows whether it was away",
	"pass Retries":                              "only the caller and the workers count retries",
	"pass Stood":                                "only the caller measures it; a time longer than the pass is found",
	"pass:verify-load-failed Error":             whyFailed,
	"pass:verify-load-failed Nodes[].Error":     whyFailed,
	"pass:verify-load-failed Failing":           failedLists,
	"pass:verify-load-failed Nodes[].Files":     failedParts,
	"pass:verify-load-failed Nodes[].Dirs":      failedParts,
	"pass:verify-load-failed Nodes[].Bytes":     failedParts,
	"op Store":                                  aRevision,
	"notice Store":                              aRevision,
	"notice:lost Error":                         whyFailed,
	"op:*-unknown Via":                          unknownWay,
	"op:*-failed Via":                           unknownWay,
	"op:*-unknown Outcome":                      stricter,
	"op:*-failed Outcome":                       "an unknown outcome permits more than a failure; a logical process that continues after it is found",
	"event:compacted (drop)":                    ownDoing,
	"event:compacted (drop the first)":          ownDoing,
	"event:compacted (drop all)":                ownDoing,
	"event:compacted Data.revision":             "another revision between those before and after it; one that the store never reached is found",
	"event:compacted Subject":                   "any node may carry out a compaction; a name that is no node's is found",
	"event:defragmented (drop)":                 ownDoing,
	"event:defragmented (drop all)":             ownDoing,
	"event:defragmented Data.took_s":            "how long it took is for readers; more than the time-out is found",
	"op:load-txn-unknown Txn.If[].Number":       "only the client knows which version of the key it last saw; if the transaction was answered, the number must agree with the store's history",
	"op:load-keep-alive-ok TTL":                 "only the store knows how long a lease still lasts; more than was granted is found",
	"op Process":                                "the numbers only tell logical processes apart, so an unused number is as good",
	"op Member":                                 "no check uses which member answered; one that the client does not use is found",
}

const (
	stricter    = "a failed write must never be visible, an unknown one may be, so the checks only become stricter"
	stillBefore = "an observation may be late, as long as it is made before the final reads; an earlier or later one is found"
	ownDoing    = "compaction and defragmentation are additional load; no verdict depends on how often they happened"
	aRevision   = "another revision that the store may have had at that time; one that it never reached, or that contradicts other answers, is found"
	proseOnly   = "text for readers; the facts are in separate fields"
	lagAgain    = "the summary computes the lag from the operations; the largest value must agree with theirs within 1 %"
	fabricAlone = "only the fabric measures how late packets are; more than the plan's limit is found"
	within      = "the planned loss could have lost this many by chance"
	lineOrder   = "operations and events are ordered by their times, not by their lines"
	phaseOrder  = "the order of these events within a phase means nothing"
	partOfOne   = "part of a transaction whose other changes have the same revision; no client uses the key"
	whyFailed   = "the text of an error is for readers"
	failedLists = "which other workers failed may become known only after the pass ended"
	failedParts = "the counts of a worker that failed are not used; more than a whole tree is found"
	notCounted  = "netem does not count these packets"
	worked      = "earlier releases did not record it; the bounds are computed again from the planned shape"
	ofOthers    = "keys that only workers and leases use, which the plan does not determine; a revision out of order is found"
)
