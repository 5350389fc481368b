package rules

import (
	"bytes"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
)

func prefix(key string) apprecord.Range {
	return apprecord.Range{Key: key, End: strings.TrimSuffix(key, "/") + "0"}
}

var config = prefix("cfg/")

// A world is a small etcd with a tracker and its record. Instances are named by their hosts.
type world struct {
	*Judge
	record   bytes.Buffer
	recorder *apprecord.Recorder
	events   []history.Event

	now      time.Duration
	revision int64
	fault    apprecord.RequestFault // of the first round
	latest   apprecord.Snapshot
	loadAt   time.Duration
	node     string // to which the instances send
	store    map[string]apprecord.KeyState
	leases   map[int64]apprecord.Lease
	renewed  map[int64]string  // by which instance
	loops    map[string]func() // are called each second
}

func emptyWorld(c apprecord.Config) *world {
	c.Recovery = 30 * time.Second
	w := &world{
		Judge: New(c), now: time.Second, revision: 100, node: "n1",
		store: map[string]apprecord.KeyState{}, leases: map[int64]apprecord.Lease{}, renewed: map[int64]string{},
		loops: map[string]func(){},
	}
	w.recorder = apprecord.NewRecorder(&w.record, c)
	return w
}

// startWorld returns a world in which c1 has registered svc/1 and watches cfg/, and start has been called.
func startWorld(c apprecord.Config, start func(*world)) *world {
	c.Traced = true
	w := emptyWorld(c)
	w.put("cfg/a")
	w.register("c1", 1, "svc/1")
	w.watch("c1", 1, config)
	if start != nil {
		start(w)
	}
	return w
}

// beginLoad waits as a run does, and notes the baseline.
func (w *world) beginLoad() *world {
	for !w.IsSteady() {
		w.wait(1)
	}
	w.tell(apprecord.Input{Kind: apprecord.LoadBegan})
	w.loadAt = w.now
	w.tell(apprecord.Input{Kind: apprecord.BaselineNoted})
	return w
}

// newScenario surveys one world, and returns a second one that expects the same.
func newScenario(c apprecord.Config, start func(*world)) *world {
	c.Mode = apprecord.Survey
	c.Mode, c.Expected = apprecord.Scenario, startWorld(c, start).beginLoad().kept()
	return startWorld(c, start).beginLoad()
}

func (w *world) kept() apprecord.Expectations {
	x, _ := w.Kept()
	return x
}

func (w *world) givenUp() string {
	_, names := w.Kept()
	return strings.Join(names, ", ")
}

// keptText returns the text of the expectations, without what they say of watchers and leases.
func (w *world) keptText() string {
	x := w.kept()
	x.Measured = false
	x.LeaseTTL = 0
	return x.String()
}

func (w *world) tell(in apprecord.Input) {
	w.now += time.Microsecond
	in.At = w.now
	w.recorder.Add(in)
	w.events = append(w.events, w.Apply(in)...)
}

func (w *world) add(host string, e apprecord.Entry) {
	for _, e := range []apprecord.Entry{{Kind: apprecord.Requested, Request: e.Request}, e} {
		w.tell(apprecord.Input{Kind: apprecord.EntryRead, Node: w.node, Instance: apprecord.Instance("app", host), Entry: e})
	}
}

func (w *world) restartNode(node string) {
	w.tell(apprecord.Input{Kind: apprecord.EntryRead, Node: node, Entry: apprecord.Entry{Kind: apprecord.MemberStarted}})
}

func (w *world) exit(host string) {
	maps.DeleteFunc(w.renewed, func(_ int64, by string) bool { return by == host })
	w.tell(apprecord.Input{Kind: apprecord.InstanceExited, Instance: apprecord.Instance("app", host)})
}

func (w *world) put(key string) {
	w.revision++
	w.store[key] = apprecord.KeyState{Modified: w.revision}
}

// lease puts the key with a lease that nobody renews.
func (w *world) lease(host string, id int64, key string, ttl time.Duration) {
	maps.DeleteFunc(w.leases, func(_ int64, l apprecord.Lease) bool { return slices.Contains(l.Keys, key) })
	w.leases[id] = apprecord.Lease{ID: id, TTL: ttl, Remaining: ttl, Keys: []string{key}}
	w.add(host, apprecord.Entry{Kind: apprecord.LeaseUsed, Lease: id, TTL: int64(ttl.Seconds())})
}

func (w *world) register(host string, id int64, key string) {
	w.lease(host, id, key, 20*time.Second)
	w.renewed[id] = host
}

// revoke ends the leases, and lets a snapshot show that.
func (w *world) revoke(ids ...int64) {
	for _, id := range ids {
		delete(w.leases, id)
	}
	w.wait(1)
}

func (w *world) watch(host string, id int64, r apprecord.Range) {
	w.add(host, apprecord.Entry{Kind: apprecord.WatchOpened, Watch: apprecord.WatchID{ID: id}, Range: r, Revision: w.revision})
}

func (w *world) cancel(host string, id int64, refusal string) {
	w.add(host, apprecord.Entry{Kind: apprecord.WatchClosed, Watch: apprecord.WatchID{ID: id}, Refusal: refusal})
}

func (w *world) read(host string, r apprecord.Range, omits apprecord.Aspects) {
	w.add(host, apprecord.Entry{Kind: apprecord.Read, Range: r, Revision: w.revision, Omits: omits})
}

func (w *world) notify(host, key string) {
	w.add(host, apprecord.Entry{Kind: apprecord.Informed, Range: apprecord.Range{Key: key}, Revision: w.revision})
}

// wait takes a snapshot in each of the next seconds.
func (w *world) wait(seconds int) {
	for range seconds {
		w.now += time.Second
		for _, loop := range w.loops {
			loop()
		}
		s := apprecord.Snapshot{Revision: w.revision, Keys: map[apprecord.Range]map[string]apprecord.KeyState{}, Totals: map[apprecord.Range]int{}}
		for id, l := range w.leases {
			if w.renewed[id] == "" {
				l.Remaining -= time.Second
			} else if w.Config.Traced && w.now/time.Second%3 == 0 {
				w.add(w.renewed[id], apprecord.Entry{Kind: apprecord.LeaseUsed, Lease: id})
			}
			if w.leases[id] = l; l.Remaining > 0 {
				s.LeaseIDs = append(s.LeaseIDs, id)
			}
		}
		q := w.Query()
		for _, id := range q.LeasesToList(s.LeaseIDs) {
			s.Leases = append(s.Leases, w.leases[id])
		}
		for _, r := range q.Ranges {
			keys := slices.DeleteFunc(slices.Sorted(maps.Keys(w.store)), func(key string) bool { return !r.Contains(key) })
			if s.Keys[r] = map[string]apprecord.KeyState{}; len(keys) > apprecord.MaxRangeKeys {
				s.Totals[r] = len(keys)
				keys = keys[:apprecord.MaxRangeKeys]
			}
			for _, key := range keys {
				s.Keys[r][key] = w.store[key]
			}
		}
		w.latest = s
		w.tell(apprecord.Input{Kind: apprecord.SnapshotTaken, Snapshot: s, From: w.now})
		w.tell(apprecord.Input{Kind: apprecord.UsageSampled})
	}
}

// judge lets the cluster settle, and calls each once a second until the rules are decided. It describes the rule, and
// expects the record to give the same events.
func (w *world) judge(t testing.TB, rule apprecord.Rule, each func(w *world, second int64)) string {
	t.Helper()
	w.wait(1)
	w.tell(apprecord.Input{Kind: apprecord.ClusterSettled, From: w.now})
	for second := int64(0); !w.IsDecided(); second++ {
		if second > 60 {
			t.Fatal("the rules are never decided")
		}
		if each != nil {
			each(w, second)
		}
		w.wait(1)
	}
	w.tell(apprecord.Input{Kind: apprecord.WaitEnded})
	require.NoError(t, w.recorder.Close())
	_, events, err := Replay(bytes.NewReader(w.record.Bytes()))
	if assert.NoError(t, err, "the replay differs from the run") {
		assert.Equal(t, w.events, events, "the replay differs from the run")
	}
	if i := slices.IndexFunc(w.events, func(e history.Event) bool { return !IsDerived(e) }); i >= 0 {
		t.Errorf("a check would have this event twice: %v", w.events[i])
	}
	i := slices.IndexFunc(w.events, func(e history.Event) bool {
		return e.Subject == string(rule) && e.Step != apprecord.Stalled
	})
	if i < 0 {
		return "no finding"
	}
	return string(w.events[i].Step) + ": " + strings.ReplaceAll(w.events[i].Detail, "app on ", "")
}
