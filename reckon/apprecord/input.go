package apprecord

import (
	"slices"
	"strings"
	"time"
)

// A Mode says where a run's expectations come from.
type Mode string

// The modes.
const (
	SingleRun Mode = ""         // it expects what the application holds at the first fault
	Survey    Mode = "survey"   // a drill's first run, which finds out what to expect
	Scenario  Mode = "scenario" // a later run of a drill, which expects Config.Expected
)

// Config says how an application is judged.
type Config struct {
	Traced          bool          `json:"traced"` // the tracker gets the members' traces
	Mode            Mode          `json:"mode,omitzero"`
	Expected        Expectations  `json:"expected,omitzero"`
	Recovery        time.Duration `json:"recovery_ns"` // from when the cluster has settled
	IgnoredRules    []Rule        `json:"ignored_rules,omitzero"`
	IgnoredPrefixes []string      `json:"ignored_prefixes,omitzero"`
	OnlyKind        RequestKind   `json:"only_kind,omitzero"` // that a RequestFault affects; "" for all
}

// Ignores reports whether --app-ignore turns off the rule.
func (c Config) Ignores(r Rule) bool { return slices.Contains(c.IgnoredRules, r) }

// IgnoresKey reports whether --app-ignore has a prefix of the key.
func (c Config) IgnoresKey(key string) bool {
	return slices.ContainsFunc(c.IgnoredPrefixes, func(prefix string) bool { return strings.HasPrefix(key, prefix) })
}

// An Input is something that a tracker is told.
type Input struct {
	At       time.Duration `json:"at_ns"`
	Kind     InputKind     `json:"kind"`
	Node     string        `json:"node,omitzero"`
	Instance string        `json:"instance,omitzero"`
	Entry    Entry         `json:"entry,omitzero"`
	From     time.Duration `json:"from_ns,omitzero"`
	Snapshot Snapshot      `json:"-"` // see recordLine
	Watchers int           `json:"watchers,omitzero"`
	Service  string        `json:"service,omitzero"`
	Leaders  []string      `json:"leaders,omitzero"`
	Fault    RequestFault  `json:"fault,omitzero"`
	Request  Request       `json:"request,omitzero"`
	Timeout  time.Duration `json:"timeout_ns,omitzero"`
	Failed   bool          `json:"failed,omitzero"`
	Reason   string        `json:"reason,omitzero"`
	NoFault  bool          `json:"no_fault,omitzero"`
}

// InputKind determines which fields of an Input are set.
type InputKind string

// The kinds of inputs.
const (
	EntryRead       InputKind = "entry"    // Node traced the Entry of Instance, which is "" if it is unknown
	SnapshotTaken   InputKind = "snapshot" // Snapshot was taken between From and At, with a query no older than From
	WatchersCounted InputKind = "watchers" // without a trace, the members have this number of Watchers
	InstanceExited  InputKind = "exit"     // the process of Instance ended
	LeadersProbed   InputKind = "leaders"  // the Leaders of Service may have changed
	StreamsDropped  InputKind = "dropped"  // what Instance has open on Node is dead, though etcd cannot tell
	UsageSampled    InputKind = "sample"
	PreloadBegan    InputKind = "preload"  // reckon's own load writes keys from now on
	LoadBegan       InputKind = "load"     // findings count their seconds from here
	BaselineNoted   InputKind = "baseline" // a fault begins, unless NoFault; the first one fixes what is expected
	ClusterSettled  InputKind = "settled"  // the faults are over, and the cluster has been settled since From
	StepEnded       InputKind = "step"     // no fault is in effect, but more may come
	StepJudged      InputKind = "judged"   // the next fault is about to come
	WaitEnded       InputKind = "end"      // the rules are judged

	RoundBegan      InputKind = "armed" // of Fault; a round before the load ends with PreloadBegan
	RoundEnded      InputKind = "disarmed"
	RequestInjected InputKind = "injected"    // Fault holds the Request of Instance for up to Timeout, or wrote Entry
	StartEnded      InputKind = "ready"       // after injections, the probes have succeeded, or else Failed for good
	NotServing      InputKind = "not serving" // Instance has not served in time, for that Reason; since From, if set
)
