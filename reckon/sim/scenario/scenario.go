// Package scenario plays scenarios: files that say which cluster there is, what its clients do, what
// is done to it through the fault hooks, and what must hold.
//
// Random ones are drawn from a seed (Trial). Those that once failed, or that somebody crafted, are
// kept in reckon/sim/testdata. docs/tools/simulator.md describes the format.
package scenario

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/input"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/sim/etcdmodel"
	"github.com/reckon-bench/reckon/reckon/sim/world"
)

// A Scenario is a run as data. Times are since the start of the load, unless they say otherwise.
type Scenario struct {
	About string `yaml:"about,omitempty"`
	// Finds is the invariant or check that the scenario must violate, where it has a defect; "": all
	// must hold.
	Finds      string        `yaml:"finds,omitempty"`
	Seed       uint64        `yaml:"seed"`
	Cluster    Cluster       `yaml:"cluster"`
	Links      Links         `yaml:"links,omitempty"`
	Lasts      time.Duration `yaml:"lasts"` // how long the load does
	Load       *Load         `yaml:"load,omitempty"`
	Operations []Operation   `yaml:"operations,omitempty,flow"`
	Timeline   []Entry       `yaml:"timeline,omitempty"`

	// Brief ends the run with the load, for those who know that what they look for comes before.
	Brief bool `yaml:"-"`
}

// A Cluster is one of etcd, unless System says otherwise.
type Cluster struct {
	System string `yaml:"system,omitempty"` // etcd, which may be left out, memory, or another that can be simulated
	// Options are values of that system's flags, by name.
	Options         map[string]string `yaml:"options,omitempty,flow"`
	Lies            float64           `yaml:"lies,omitempty"` // of memory: the share of operations that it answers wrongly
	Members         int               `yaml:"members"`
	Clients         int               `yaml:"clients,omitempty"`    // 1 where it is 0
	OpTimeout       time.Duration     `yaml:"op-timeout,omitempty"` // of clients; 1 s where it is 0
	ElectionTimeout time.Duration     `yaml:"election-timeout"`
	PreVote         bool              `yaml:"pre-vote,omitempty"`
	SnapshotEvery   uint64            `yaml:"snapshot-every,omitempty"` // entries; 0: etcd's 10,000
	SnapshotKeep    uint64            `yaml:"snapshot-keep,omitempty"`  // entries that are kept before a snapshot
	Segment         int               `yaml:"segment,omitempty"`        // bytes of a segment of the log; 0: 64 KiB
	Boot            time.Duration     `yaml:"boot,omitempty"`           // how long a program takes to start
	// StartFirst is a node that starts before the others, and so wins the first election.
	StartFirst string `yaml:"start-first,omitempty"`
	// Shuffle runs what is due at once in an order drawn from the seed.
	Shuffle bool             `yaml:"shuffle,omitempty"`
	Defect  etcdmodel.Defect `yaml:"defect,omitempty"`
}

// Links are the shapes of paths in words, as link.ParseShape reads them.
type Links struct {
	All   string               `yaml:"all,omitempty"`
	Paths map[link.Path]string `yaml:"paths,omitempty"` // in place of All
}

// A Load is drawn from the seed.
type Load struct {
	Rate   float64 `yaml:"rate"`   // operations a second, of all clients together
	Writes float64 `yaml:"writes"` // share of them that write
	Keys   int     `yaml:"keys"`
}

// An Operation is one of a client: "read 3", "write 3=17" or "delete 3".
type Operation struct {
	At      time.Duration `yaml:"at"`
	Client  string        `yaml:"client,omitempty"`  // c1 where there is none
	Through string        `yaml:"through,omitempty"` // the only member that may answer; "": any
	Do      string        `yaml:"do"`
}

// An Entry is something that is done at a point of the run, or that must hold there. The point is
// the first at which all that the entry names has come about: a time, a step, a condition.
type Entry struct {
	At   time.Duration `yaml:"at,omitempty"`
	Step uint64        `yaml:"step,omitempty"` // an event of the run, counted from its beginning
	// After is a condition. One without hosts, such as writes, is about those of the call.
	After string `yaml:"after,omitempty"`
	// Within bounds the wait for After, and what comes after it is done in any case. Without it the
	// scenario fails where the condition never comes about.
	Within time.Duration `yaml:"within,omitempty"`
	// Do is a call of a fault hook, which is undone after For, and at the end of the load at the
	// latest.
	Do   string        `yaml:"do,omitempty"`
	For  time.Duration `yaml:"for,omitempty"`
	Want string        `yaml:"want,omitempty"` // a condition that must hold then
}

func (e Entry) String() string {
	var parts []string
	add := func(name string, value any, given bool) {
		if given {
			parts = append(parts, fmt.Sprintf("%s %v", name, value))
		}
	}
	add("at", e.At, e.At > 0 || (e.Step == 0 && e.After == ""))
	add("at step", e.Step, e.Step > 0)
	add("after", e.After, e.After != "")
	add("for", e.For, e.For > 0)
	return strings.Join(parts, ", ") + ": " + cmp.Or(e.Do, "want "+e.Want)
}

// maxFileBytes limits the size of a scenario file.
const maxFileBytes = 4 << 20

// Read reads a scenario strictly. Its errors are one line.
func Read(r io.Reader) (s Scenario, err error) {
	text, err := io.ReadAll(io.LimitReader(r, maxFileBytes+1))
	if err != nil {
		return s, err
	}
	if len(text) > maxFileBytes {
		return s, fmt.Errorf("longer than %d bytes", maxFileBytes)
	}
	return input.ReadYAML(text, decode)
}

func decode(text []byte) (s Scenario, err error) {
	d := yaml.NewDecoder(bytes.NewReader(text))
	d.KnownFields(true)
	if err := d.Decode(&s); err != nil {
		if errors.Is(err, io.EOF) {
			return s, errors.New("empty: want a scenario, as " + human.ManualPage("tools/simulator") + " describes it")
		}
		return s, input.ExplainYAML(string(text), err)
	}
	return s, s.Validate()
}

// Encode returns the scenario as Read reads it.
func (s Scenario) Encode() []byte {
	var b bytes.Buffer
	e := yaml.NewEncoder(&b)
	e.SetIndent(2)
	if err := e.Encode(s); err != nil {
		panic(err) // of plain values
	}
	return b.Bytes()
}

// Validate returns what is wrong with the scenario, in one line; nil if nothing is.
func (s Scenario) Validate() error {
	c := s.Cluster
	if err := c.validateRanges(); err != nil {
		return fmt.Errorf("cluster: %w", err)
	}
	if c.StartFirst != "" && !slices.Contains(s.members(), c.StartFirst) {
		return fmt.Errorf("cluster: start-first %s: want one of %s", c.StartFirst, strings.Join(s.members(), ", "))
	}
	if err := s.validateLoad(); err != nil {
		return err
	}
	if c.Defect != "" && !etcdmodel.Known(c.Defect) {
		return fmt.Errorf("cluster: defect %s: want one of %v", c.Defect, etcdmodel.Defects())
	}
	if _, err := world.NamedStore(c.System, c.Options); err != nil {
		return fmt.Errorf("cluster: %w", err)
	}
	if _, err := s.links(); err != nil {
		return err
	}
	for i, o := range s.Operations {
		if err := s.validateOperation(o); err != nil {
			return fmt.Errorf("operation %d: %w", i+1, err)
		}
	}
	for i, e := range s.Timeline {
		if _, err := e.parse(); err != nil {
			return fmt.Errorf("entry %d of the timeline: %w", i+1, err)
		}
	}
	return nil
}

// validateRanges checks that the cluster's numbers and timeouts are within the ranges that its system allows.
func (c Cluster) validateRanges() error {
	switch {
	case c.System == "memory" && c.Members != 1:
		return fmt.Errorf("members %d: the system memory has exactly one node", c.Members)
	case c.System != "memory" && c.Lies != 0:
		return errors.New("lies: only applies to the system memory")
	case c.Members < 1 || c.Members > 9:
		return fmt.Errorf("members %d: want 1 to 9", c.Members)
	case c.Clients < 0 || c.Clients > 99:
		return fmt.Errorf("clients %d: want 1 to 99", c.Clients)
	case c.ElectionTimeout < 10*time.Millisecond || c.ElectionTimeout > time.Minute:
		return fmt.Errorf("election-timeout %v: want 10ms to 1m", c.ElectionTimeout)
	case c.OpTimeout < 0 || c.OpTimeout > time.Hour:
		return fmt.Errorf("op-timeout %v: want 0s to 1h", c.OpTimeout)
	}
	return nil
}

// maxLoadRate is the highest rate of a Load, in operations per second.
const maxLoadRate = 1e5

// validateLoad checks the duration of the load and, if the load is drawn from the seed, its parameters.
func (s Scenario) validateLoad() error {
	if s.Lasts <= 0 || s.Lasts > 24*time.Hour {
		return fmt.Errorf("lasts %v: want more than 0s, and at most 24h", s.Lasts)
	}
	if s.Load == nil {
		return nil
	}
	validRate := s.Load.Rate > 0 && s.Load.Rate <= maxLoadRate
	validWrites := s.Load.Writes >= 0 && s.Load.Writes <= 1
	if !validRate || !validWrites || s.Load.Keys <= 0 {
		return errors.New("load: want {rate: OPERATIONS A SECOND, writes: SHARE FROM 0 TO 1, keys: NUMBER}")
	}
	if s.Operations != nil {
		return errors.New("load and operations: want one of them")
	}
	return nil
}

// validateOperation checks the operation's syntax, that its hosts exist, and that it is due during the load.
func (s Scenario) validateOperation(o Operation) error {
	switch op, err := o.parse(); {
	case err != nil:
		return err
	case !slices.Contains(s.clients(), op.Client):
		return fmt.Errorf("no client %s; there are %v", op.Client, s.clients())
	case o.Through != "" && !slices.Contains(s.members(), o.Through):
		return fmt.Errorf("no member %s; there are %v", o.Through, s.members())
	case o.At < 0 || o.At >= s.Lasts:
		return fmt.Errorf("at %v: the load lasts %v", o.At, s.Lasts)
	}
	return nil
}

// parsed is an entry whose words have been read.
type parsed struct {
	Entry
	call        world.Call
	after, want *world.Condition
}

func (e Entry) parse() (p parsed, err error) {
	p.Entry = e
	if (e.Do == "") == (e.Want == "") {
		return p, errors.New("want exactly one of the keys \"do\" and \"want\"")
	}
	if e.Do != "" {
		if p.call, err = world.ParseCall(e.Do); err != nil {
			return p, err
		}
	}
	read := func(text string) *world.Condition {
		if text == "" || err != nil {
			return nil
		}
		var c world.Condition
		c, err = world.ParseCondition(text)
		return &c
	}
	if e.Do != "" && len(strings.Fields(e.After)) == 1 {
		read(world.Anybody + " " + e.After) // whose subject is found when it is needed
	} else {
		p.after = read(e.After)
	}
	p.want = read(e.Want)
	return p, err
}
