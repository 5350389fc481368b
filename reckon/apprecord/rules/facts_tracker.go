package rules

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
)

// The code in facts*.go derives facts about a user's application from the inputs of package apprecord: what it holds,
// sends and has been shown, and what it had before the faults. It is pure, and judges nothing.
//
// # Holdings
//
// A holding is a leased key or a watch. A survey goes on while the holdings change, from [MinSurvey] up to [MaxSurvey].
// A holding must pass the same test in the survey and after a fault:
//
//   - It lasts for [drillLasting], and its instance does not exit meanwhile.
//   - The instance renews a key's lease, or keeps writing the key with new leases.
//   - Successive watches of a range count as one, if the pause is at most [maxPause].
//
// A single run has no survey. It expects what has lasted for three seconds at the first fault, and applies that shorter
// test afterwards too. It does not expect what the application itself has released before that fault.
//
// # Regular requests
//
// A kind of request is regular if an instance sends it three times in the survey, over at least [drillLasting]. Reads
// of locks do not count. If several instances read the same keys, as many must resume.
//
// # IDs in names
//
// A key may come back with other IDs in its name. An ID is a segment between slashes that was seen to vary. Its
// spelling does not matter. It can vary in three ways:
//
//   - Between instances or starts: c1 has svc/red, and c2 has svc/blue.
//   - Between successive leases: svc/red goes, and svc/green comes with a new lease.
//   - Between siblings that are short-lived, or more than 16: jobs/a, jobs/b, jobs/c and so on.
//
// Within a run, a top directory is no ID, nor is a directory above a known ID. So locks/red cannot stand for svc/red.
//
// # Updates
//
// A change in a watched range must reach the instance, by an event or by a read. A read counts only for what it could
// have returned. The count of a range shows no key, a read of keys alone shows no values, and a read with a filter
// shows no deletions.
//
// An instance that only ever reads a part of its watched range needs only the changes of that part. If its first read
// was dropped, it needs all keys. A program that reads a key after each watch event must retry if that read fails.

// These types of package apprecord occur throughout.
type (
	entry       = apprecord.Entry
	Input       = apprecord.Input
	kind        = apprecord.HoldingKind
	Range       = apprecord.Range
	Request     = apprecord.Request
	RequestKind = apprecord.RequestKind
	Snapshot    = apprecord.Snapshot
)

// A Tracker follows an application through a run. Its facts change only through Apply. Its times count from the run's
// epoch. It is not safe for concurrent use.
type Tracker struct {
	Config apprecord.Config
	// StartFailed says that the application did not recover from the first round. The run then injects nothing more,
	// because revoking the leases would remove the evidence. The judge of that round sets it.
	StartFailed bool

	Now        time.Duration         // when the request for the latest snapshot began
	Routines   []apprecord.Routine   // that are expected; a survey knows them at its baseline
	Period     time.Duration         // the longest of theirs
	Leaders    map[string]Leadership // by service
	Injections []*Injection
	Rounds     map[apprecord.RequestFault]round // the last one
	Gaps       map[apprecord.Rule][]string      // what each rule leaves out
	LongestTTL time.Duration                    // of any lease
	Leaseless  map[string]bool                  // the instances that have lost a renewed lease, and used none since
	Expired    map[int64]ExpiredUse             // by lease

	requests         map[string]int           // by instance
	leaderless       int                      // see apprecord.Usage
	exits            map[string]time.Duration // the last one, by instance
	owners           map[int64]leaseUse
	writers          map[string]writer
	keys             map[string]leasedKey
	watches          map[watchKey]holding
	ranges           map[holding]*watchedRange
	served, joined   map[RequestKind]served // joined is a cache of servedByKind
	names            names
	updates          updates
	locks            locks
	startup          startup
	baseline         baseline
	releases         releases
	journal          journal
	stalls           stalls
	latest           Snapshot
	most, mostBefore Count // ever, and until the baseline

	loadAt       time.Duration // 0 before the load
	loadRevision int64
	calmAt       time.Duration // since when no fault is in effect; 0 if one may be
	isSettled    bool          // no fault is to come

	lastUsage   apprecord.Usage
	lastUsageAt time.Duration
}

// newTracker returns a tracker.
func newTracker(c apprecord.Config) *Tracker {
	t := &Tracker{
		Config: c, Routines: slices.Clone(c.Expected.Routines), Period: c.Expected.Period,
		Leaders: map[string]Leadership{}, Rounds: map[apprecord.RequestFault]round{}, Gaps: map[apprecord.Rule][]string{},
		requests: map[string]int{}, exits: map[string]time.Duration{}, owners: map[int64]leaseUse{},
		writers: map[string]writer{}, watches: map[watchKey]holding{}, ranges: map[holding]*watchedRange{},
		served: map[RequestKind]served{}, updates: newUpdates(), locks: locks{held: map[string]Lock{}},
		Leaseless: map[string]bool{}, Expired: map[int64]ExpiredUse{},
		names:    names{groups: map[groupKey]*nameGroup{}, processes: map[string]int{}},
		releases: newReleases(),
	}
	t.noteSurveyedNames()
	return t
}

// Since returns since when the application has been left alone, or 0 while a fault may be in effect.
func (t *Tracker) Since() time.Duration {
	if t.isSettled || (t.calmAt == 0 && t.baseline.noted) {
		return t.calmAt
	}
	return max(t.calmAt, t.InjectedUntil())
}

// CanJudge reports whether there is a snapshot from that time.
func (t *Tracker) CanJudge() bool { return t.Since() > 0 && t.Now >= t.Since() }

// Deadline returns when the time to recover is up. An application whose start has failed has had that time, and only
// gets the time to renew its leases.
func (t *Tracker) Deadline() time.Duration {
	if t.StartFailed && t.baseline.noted {
		return t.Since() + min(t.Config.Recovery, max(drillLasting, t.LongestTTL))
	}
	return t.Since() + t.Config.Recovery
}

// Apply tells the tracker the input, and returns the events that follow from it, without their time.
func (t *Tracker) Apply(in Input) (events []history.Event) {
	t.startup.began = cmp.Or(t.startup.began, in.At)
	t.joined = nil
	t.journalInput(in)
	t.followReleases(in)
	switch in.Kind {
	case apprecord.EntryRead:
		t.addEntry(in.Node, in.Instance, in.Entry, in.At)
		if in.Entry.Kind == apprecord.WatchOpened {
			events = t.noteReopened(holding{in.Instance, in.Entry.Range})
		}
	case apprecord.StreamsDropped:
		t.dropWatches(in.Node, in.Instance, in.At)
	case apprecord.SnapshotTaken:
		t.addSnapshot(in.Snapshot, in.From, in.At)
	case apprecord.WatchersCounted:
		t.setWatchers(in.Watchers, in.At)
	case apprecord.InstanceExited:
		t.noteExit(in.Instance, in.At)
	case apprecord.LeadersProbed:
		t.setLeaders(in.Service, in.Leaders, in.At)
	case apprecord.UsageSampled:
		events = t.sampleUsage(in.At)
	case apprecord.PreloadBegan:
		t.loadRevision = t.latest.Revision
		t.calmAt = 0
		for f := range t.Rounds {
			t.Rounds[f] = round{}
		}
	case apprecord.RoundBegan, apprecord.RoundEnded, apprecord.RequestInjected:
		t.followRounds(in)
	case apprecord.LoadBegan:
		t.loadAt = in.At
	case apprecord.BaselineNoted:
		events = t.noteBaseline()
	case apprecord.StartEnded, apprecord.StepEnded:
		t.calmAt = in.At
	case apprecord.StepJudged:
		t.calmAt = 0
	case apprecord.ClusterSettled:
		t.calmAt = in.From
		t.isSettled = true
	case apprecord.WaitEnded:
		events = append(t.journal.laneEvents(), apprecord.NewUsage(t.usage()))
		for _, name := range t.Instances() {
			events = append(events, apprecord.New(apprecord.Connected, name, ""))
		}
	}
	t.journalState(in)
	return events
}

// Instances returns the instances that have sent a request.
func (t *Tracker) Instances() []string { return slices.Sorted(maps.Keys(t.requests)) }

func (t *Tracker) addEntry(node, instance string, e entry, at time.Duration) {
	if instance == "" && e.Kind == apprecord.WatchOpened {
		t.addGap(apprecord.Watches, "it leaves out a watch of %s, whose origin is unknown", e.Range)
		return
	}
	if e.Request != "" {
		t.noteRequest(instance, e, at)
	}
	h := holding{instance, e.Range}
	switch e.Kind {
	case apprecord.MemberStarted:
		t.breakWatches(at, func(key watchKey) bool { return key.node == node })
	case apprecord.Requested:
		if t.requests[instance]++; t.requests[instance] == 1 {
			t.startup.firstUse = at
		}
	case apprecord.Refused:
		if e.Refusal == "no leader" {
			t.leaderless++
		} else if e.Refusal == "requested lease not found" && e.Lease != 0 && !t.Config.IgnoresKey(e.Range.Key) {
			t.noteExpiredUse(instance, e, at)
		}
	case apprecord.LeaseUsed:
		t.owners[e.Lease] = leaseUse{instance, node, at, e.TTL == 0, cmp.Or(t.owners[e.Lease].grantedAt, at)}
		t.LongestTTL = max(t.LongestTTL, time.Duration(e.TTL)*time.Second)
		delete(t.Leaseless, instance)
		delete(t.Expired, e.Lease) // an application may choose its IDs
	case apprecord.Locked:
		t.addLock(instance, e, at)
	case apprecord.TimedOut:
		if e.Injection >= 1 && e.Injection <= len(t.Injections) {
			t.Injections[e.Injection-1].Until = at
			t.Injections[e.Injection-1].Confirmed = true
		}
	case apprecord.Informed:
		if _, open := t.watches[watchKey{node, e.Watch}]; open || e.Watch == (apprecord.WatchID{}) {
			t.updates.inform(view{h, apprecord.AllAspects &^ e.Omits}, e.Revision, at)
		}
	case apprecord.Read:
		t.updates.noteRead(view{h, apprecord.AllAspects &^ e.Omits}, e.Revision, at)
	case apprecord.Ranked:
		t.updates.inform(view{h, apprecord.Ranking}, e.Revision, at)
	case apprecord.Wrote:
		t.noteWrite(instance, e.Range.Key, false)
		t.updates.inform(view{h, apprecord.AllAspects}, e.Revision, at)
	case apprecord.WatchOpened:
		t.openWatch(watchKey{node, e.Watch}, h, e.Filter, at)
		t.ranges[h].revision = e.Revision
		t.excuseEarlierChanges(h, e.Revision, at)
	case apprecord.WatchClosed:
		t.closeWatch(watchKey{node, e.Watch}, e.Refusal == "", at)
	}
}

// noteExit ends what the instance holds. Without a trace, that may be anything.
func (t *Tracker) noteExit(instance string, at time.Duration) {
	if !t.Config.Traced {
		instance = apprecord.Whole
	}
	t.exits[instance] = at
	delete(t.names.processes, instance)
	delete(t.Leaseless, instance)
	maps.DeleteFunc(t.Expired, func(_ int64, use ExpiredUse) bool { return use.Instance == instance })
	for name, k := range t.keys {
		k.orphaned = k.orphaned || k.instance == instance
		t.keys[name] = k
	}
	t.breakWatches(at, func(key watchKey) bool { return t.watches[key].instance == instance })
	maps.DeleteFunc(t.ranges, func(h holding, _ *watchedRange) bool { return h.instance == instance })
}

// Query returns what the next snapshot must show.
func (t *Tracker) Query() apprecord.Query {
	q := apprecord.Query{HasLease: func(int64) bool { return true }, Listed: map[int64]bool{}}
	for _, l := range t.latest.Leases {
		q.Listed[l.ID] = true
	}
	if t.Config.Traced {
		owners := maps.Clone(t.owners)
		ranges := t.watchedRanges()
		q.HasLease = func(id int64) bool { return owners[id].instance != "" }
		q.Ranges = ranges[:min(len(ranges), apprecord.MaxRanges)]
	}
	return q
}

// watchedRanges returns the ranges of the baseline, and before that those that are watched now.
func (t *Tracker) watchedRanges() (ranges []Range) {
	watched := t.baseline.expectedWatches()
	if !t.baseline.noted {
		watched = slices.SortedFunc(maps.Keys(t.ranges), compareHoldings)
	}
	seen := map[Range]bool{}
	for _, h := range watched {
		if !seen[h.keys] {
			ranges = append(ranges, h.keys)
			seen[h.keys] = true
		}
	}
	return ranges
}

func (t *Tracker) addSnapshot(s Snapshot, from, to time.Duration) {
	t.setLeases(s, from, to)
	t.followReleasedKeys(from)
	t.followLocks(s.Revision, from, to)
	t.ageWatches(from)
	for _, n := range t.tenures(func(n tenure) bool { return !n.orphaned }) {
		t.names.note(string(n.kind), n.keys.Key, n.instance, max(n.since, n.aliveAt))
	}
	t.stalls.addSnapshot(len(t.tenures(func(n tenure) bool { return n.until-n.since >= minLasting })), to)
	if !t.baseline.noted {
		t.expectUnreadKeys(s)
	}
	t.updates.resolve()
	// The first snapshot after settling is the last that adds changes. Otherwise a busy range would always have one
	// that is still on its way.
	if !t.isSettled || !t.CanJudge() {
		for h, w := range t.baseline.watches {
			changes := changesIn(h.keys, t.latest, s)
			maps.DeleteFunc(changes, func(key string, _ change) bool { return t.Config.IgnoresKey(key) })
			t.updates.expect(h, w.filter, changes, to)
			t.noteChanges(h, changes)
			t.expectRereads(h, w, changes, to)
		}
		t.updates.resolve()
	}
	t.updates.forgetBefore(from)
	t.latest = s
	t.Now = from
	now := t.Count()
	t.most = Count{max(t.most.Watchers, now.Watchers), max(t.most.Leases, now.Leases)}
	if t.baseline.noted {
		t.noteMissing(to)
	} else {
		t.mostBefore = t.most
		t.followStartup()
	}
}

// A Count is how many watchers and leases the application has.
type Count struct{ Watchers, Leases int }

// Count returns what the application has now. If there is a trace, it counts only the leases that were renewed.
func (t *Tracker) Count() Count {
	isIdle := func(id int64) bool { return t.Config.Traced && !t.owners[id].isRenewal }
	return Count{len(t.watches), len(slices.DeleteFunc(slices.Clone(t.latest.LeaseIDs), isIdle))}
}

// UsualCount returns the most that the application has had without a fault.
func (t *Tracker) UsualCount() Count {
	if x := t.Config.Expected; x.Measured {
		return Count{x.Watchers, x.Leases}
	}
	return t.mostBefore
}

// usageInterval is the time between two Used events, unless a registration goes or comes back.
const usageInterval = time.Second

func (t *Tracker) sampleUsage(at time.Duration) []history.Event {
	u := t.usage()
	if u.MissingKeys == t.lastUsage.MissingKeys && at < t.lastUsageAt+usageInterval {
		return nil
	}
	t.lastUsage = u
	t.lastUsageAt = at
	return []history.Event{apprecord.NewUsage(u)}
}

func (t *Tracker) usage() apprecord.Usage {
	u := apprecord.Usage{Watchers: len(t.watches), Leases: len(t.latest.LeaseIDs), Leaderless: t.leaderless}
	for _, n := range t.requests {
		u.Requests += n
	}
	for _, e := range t.baseline.expected {
		if e.kind == apprecord.LeasedKey && e.missingSince > 0 {
			u.MissingKeys++
		}
	}
	return u
}
