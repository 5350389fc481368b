package core

import (
	"cmp"
	"container/heap"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/systems/gossip/internal/codec"
)

// world is a simulation of a cluster: hosts with disks and clocks, a network, clients, all drawn
// from one seed.
type world struct {
	rng    *rand.Rand
	now    time.Duration
	events events
	order  int
	hosts  []*host
	spec   spec
	cut    map[[2]int]bool
	calm   bool // no loss, no repetition, no long delay
	ops    []*op
	byVal  map[string]*op
	seen   map[string][]Entry // by key: every entry that was ever durable where it was stamped
	sent   int                // messages
	bytes  int                // of them
}

// spec is what may happen in a world.
type spec struct {
	nodes     int
	config    Config
	length    time.Duration // of the part with faults
	keys      int
	rate      time.Duration // between two operations
	deletes   float64
	loss, dup float64
	link      time.Duration // delay of every message; 0: a random one
	crashes   bool
	cuts      bool
	jumps     bool
	resets    bool // a machine that starts again may have a clock that is far off
	rollbacks bool
	fullDisk  bool // a write fails now and then
	slowDisk  bool // of the first host a write takes up to 1.5 s; it is the one that crashes
	sleepers  bool // a member is cut off for most of the time, with deletions meanwhile
}

type host struct {
	i       int
	name    string
	node    *Node
	life    int // rises at each crash, so that what was under way then is void
	disk    [][]byte
	writes  []Write // not confirmed yet
	syncing bool
	offset  int64 // of the wall clock, in milliseconds
	gone    bool  // for ever
	copies  []diskCopy
	join    string
	called  string // its member's name, where that is not its own
	notes   []string
	stopped bool     // its process is paused
	held    []func() // what has come meanwhile
}

type diskCopy struct {
	at   time.Duration
	disk [][]byte
}

// op is a client's write.
type op struct {
	key, value string // value "" deletes
	host       int
	ticket     uint64
	call       time.Duration
	back       time.Duration
	acked      bool
	done       bool
	err        error
	entry      *Entry
}

type event struct {
	at    time.Duration
	order int
	do    func()
}

type events []event

func (e events) Len() int { return len(e) }
func (e events) Less(i, j int) bool {
	return e[i].at < e[j].at || e[i].at == e[j].at && e[i].order < e[j].order
}
func (e events) Swap(i, j int) { e[i], e[j] = e[j], e[i] }
func (e *events) Push(x any)   { *e = append(*e, x.(event)) }
func (e *events) Pop() any {
	last := (*e)[len(*e)-1]
	*e = (*e)[:len(*e)-1]
	return last
}

func newWorld(seed uint64, s spec) *world {
	w := &world{rng: rand.New(rand.NewPCG(seed, 77)), spec: s, cut: map[[2]int]bool{}, byVal: map[string]*op{}, seen: map[string][]Entry{}}
	var list []Member
	for i := range s.nodes {
		list = append(list, Member{Name: fmt.Sprint("n", i+1), Addr: fmt.Sprint("n", i+1)})
		if s.nodes > 100 { // else a thousand members first tell each other where their clients go
			list[i].Client = "http://" + list[i].Name
		}
	}
	w.spec.config.Initial = list
	w.spec.config.Cluster = "sim"
	for i := range s.nodes {
		h := &host{i: i, name: list[i].Name, offset: w.rng.Int64N(200) - 100}
		w.hosts = append(w.hosts, h)
		w.start(h)
	}
	return w
}

func (w *world) at(d time.Duration, do func()) {
	w.order++
	heap.Push(&w.events, event{w.now + d, w.order, do})
}

// run lets the world go on for so long.
func (w *world) run(d time.Duration) {
	end := w.now + d
	for len(w.events) > 0 && w.events[0].at <= end {
		e := heap.Pop(&w.events).(event)
		w.now = e.at
		e.do()
	}
	w.now = end
}

func (w *world) time(h *host) Time {
	return Time{Wall: uint64(int64(1_700_000_000_000) + w.now.Milliseconds() + h.offset), Mono: w.now}
}

// start boots the host from its disk.
func (w *world) start(h *host) {
	c := w.spec.config
	c.Self = Member{Name: cmp.Or(h.called, h.name), Addr: h.name, Client: "http://" + h.name}
	if h.join != "" {
		c.Initial = nil
		c.Join = []string{h.join}
	}
	n, err := New(c, rand.New(rand.NewPCG(w.rng.Uint64(), 1)))
	if err != nil {
		panic(err)
	}
	for _, r := range h.disk {
		if err := n.Load(r); err != nil {
			panic(err)
		}
	}
	h.node = n
	h.writes = nil
	h.syncing = false
	w.do(h, n.Start(w.time(h)))
}

// crash loses what is in memory, and of what was on its way to the disk all but a prefix.
func (w *world) crash(h *host) {
	h.life++
	kept := w.rng.IntN(len(h.writes) + 1)
	for _, wr := range h.writes[:kept] {
		w.save(h, wr.Record)
		if r := codec.NewReader(wr.Record); r.Byte() == recordKindEntry {
			r.Uint()
			r.Uint()
			if e := readEntry(r); r.End() == nil {
				w.seen[e.Key] = append(w.seen[e.Key], *e)
			}
		}
	}
	h.node = nil
	h.writes = nil
}

// do carries out effects.
func (w *world) do(h *host, e Effects) {
	h.writes = append(h.writes, e.Writes...)
	h.notes = append(h.notes, e.Notes...)
	for _, s := range e.Sends {
		w.send(h, s)
	}
	for _, t := range e.Timers {
		w.alive(h, t.After, func() { w.do(h, h.node.Timer(w.time(h), t.ID)) })
	}
	for _, c := range e.Changes {
		w.changed(h, c)
	}
	for _, a := range e.Answers {
		w.answered(h, a)
	}
	if len(h.writes) > 0 && !h.syncing {
		h.syncing = true
		most := 4000
		if w.spec.slowDisk && h.i == 0 && !w.calm {
			most = 1_500_000
		}
		w.alive(h, time.Duration(50+w.rng.IntN(most))*time.Microsecond, func() { w.sync(h) })
	}
}

// alive calls do after a while, unless the host crashed meanwhile.
func (w *world) alive(h *host, d time.Duration, do func()) {
	life := h.life
	w.at(d, func() {
		if h.life == life && h.node != nil {
			h.awake(do)
		}
	})
}

// awake calls do, once the host's process is not paused any longer.
func (h *host) awake(do func()) {
	if h.stopped {
		h.held = append(h.held, do)
		return
	}
	do()
}

// pause stops the host's process for a while.
func (w *world) pause(h *host, d time.Duration) {
	h.stopped = true
	w.run(d)
	h.stopped = false
	for _, do := range h.held {
		do()
	}
	h.held = nil
}

// save appends a record to the host's disk. What that stamps again is judged by its new stamp, and so is what
// the host had written there before.
func (w *world) save(h *host, record []byte) {
	h.disk = append(h.disk, record)
	if r := codec.NewReader(record); r.Byte() == recordKindAgain {
		old := readEntry(r)
		e := readRecordEntry(r)
		w.seen[e.Key] = append(w.seen[e.Key], *e)
		for _, o := range w.ops {
			if o.host == h.i && o.key == e.Key && o.entry != nil && o.entry.Compare(old) <= 0 && o.entry.Time > e.Time {
				o.entry = e
			}
		}
	}
}

func (w *world) sync(h *host) {
	h.syncing = false
	if w.spec.fullDisk && !w.calm && w.rng.IntN(10) == 0 {
		h.writes = nil
		w.do(h, h.node.Failed(w.time(h), errors.New("no space left on device")))
		return
	}
	for _, wr := range h.writes {
		w.save(h, wr.Record)
	}
	last := h.writes[len(h.writes)-1].ID
	h.writes = nil
	if w.rng.IntN(50) == 0 && len(h.node.queue) > 0 && h.node.queue[len(h.node.queue)-1].id == last {
		w.do(h, h.node.Written(w.time(h), last))
		if len(h.writes) == 0 { // compaction: the snapshot takes the place of the log
			h.disk = slices.Collect(func(yield func([]byte) bool) { h.node.Snapshot()(yield) })
		}
		return
	}
	w.do(h, h.node.Written(w.time(h), last))
}

func (w *world) send(from *host, s Send) {
	w.sent++
	w.bytes += len(s.Bytes)
	i, err := strconv.Atoi(strings.TrimPrefix(s.To, "n"))
	if err != nil || i > len(w.hosts) {
		return // nobody is there
	}
	to := w.hosts[i-1]
	copies := 1
	if !w.calm && w.rng.Float64() < w.spec.loss {
		copies = 0
	}
	if !w.calm && w.rng.Float64() < w.spec.dup {
		copies++
	}
	for range copies {
		d := time.Duration(200+w.rng.IntN(20_000)) * time.Microsecond
		if w.spec.link > 0 {
			d = w.spec.link
		}
		if !w.calm && w.spec.link == 0 && w.rng.IntN(50) == 0 {
			d += time.Duration(w.rng.IntN(8000)) * time.Millisecond
		}
		w.at(d, func() { w.deliver(from, to, s.Bytes) })
	}
}

func (w *world) deliver(from, to *host, b []byte) {
	if to.node == nil || w.cut[[2]int{from.i, to.i}] {
		return
	}
	to.awake(func() {
		e, err := to.node.Message(w.time(to), b)
		if err != nil {
			panic(fmt.Sprintf("%s sent %s what it cannot read: %v", from.name, to.name, err))
		}
		w.do(to, e)
	})
}

func (w *world) changed(h *host, c Change) {
	if o := w.byVal[c.Entry.Value]; o != nil && !c.Entry.Deleted && o.host == h.i && o.entry == nil {
		o.entry = c.Entry
	}
	w.seen[c.Entry.Key] = append(w.seen[c.Entry.Key], *c.Entry)
	if c.Entry.Origin == h.node.id {
		if c.Entry.Deleted {
			for _, o := range slices.Backward(w.ops) {
				if o.host == h.i && o.key == c.Entry.Key && o.value == "" && !o.done && o.entry == nil {
					o.entry = c.Entry
				}
			}
		}
	}
}

func (w *world) answered(h *host, a Answer) {
	for _, o := range slices.Backward(w.ops) {
		if o.host == h.i && o.ticket == a.Ticket && !o.done {
			o.done = true
			o.err = a.Err
			o.acked = a.Err == nil
			o.back = w.now
			return
		}
	}
}

// write has a client write through the host.
func (w *world) write(h *host, key, value string) *op {
	o := &op{key: key, value: value, host: h.i, ticket: uint64(len(w.ops) + 1), call: w.now}
	w.ops = append(w.ops, o)
	if value != "" {
		w.byVal[value] = o
	}
	w.do(h, h.node.Write(w.time(h), o.ticket, "", []Op{{Key: key, Value: value, Deleted: value == ""}}))
	return o
}

// client writes at random for as long as faults are injected.
func (w *world) client(until time.Duration) {
	if w.now >= until {
		return
	}
	h := w.hosts[w.rng.IntN(len(w.hosts))]
	if h.node != nil {
		key := fmt.Sprint("k", w.rng.IntN(w.spec.keys))
		value := fmt.Sprint("v", len(w.ops))
		if w.rng.Float64() < w.spec.deletes {
			value = ""
		}
		w.write(h, key, value)
	}
	w.at(time.Duration(w.rng.Int64N(int64(2*w.spec.rate))), func() { w.client(until) })
}
