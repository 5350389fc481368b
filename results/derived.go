package results

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/preview"
)

// The code in this file stores what followed from a run's flags, and gives it back to the plan of the stored run.

// PlanVersion is the form of Derived. Version 3 added Shapes, and the fields of PlannedInjection after Patient.
const PlanVersion = 3

// Derived is the part of a PlanFile that follows from arguments and flags.
type Derived struct {
	Hosts []plan.Host `json:"hosts"`
	// Links has the rounded text of each path's shape, and Shapes the exact ones.
	Links      map[string]string  `json:"links"`
	Shapes     []link.Group       `json:"link_shapes,omitempty"`
	Injections []PlannedInjection `json:"strikes"`
	Bounds     map[string]string  `json:"bounds"`
}

// A PlannedInjection is one fault injection in plan.json. Times are in seconds since the start of the load.
// [plan.Injection] describes the fields.
type PlannedInjection struct {
	Fault      string  `json:"fault"`
	Name       string  `json:"name"`
	From       float64 `json:"from_s"`
	To         float64 `json:"to_s"`
	Patient    bool    `json:"patient,omitempty"`
	Entry      int     `json:"entry,omitempty"`
	Queue      string  `json:"queue,omitempty"`
	Prepares   bool    `json:"prepares,omitempty"`
	Continues  bool    `json:"continues,omitempty"`
	ShortGrace float64 `json:"short_grace_s,omitempty"`
	// Effect is that of [preview.Effects]. It is absent if the run has a user's own fault.
	Effect string `json:"effect,omitempty"`
}

// derive returns what follows from the plan's arguments and flags, in the form of plan.json. It leaves out the effects.
func derive(p *plan.Plan) Derived {
	d := Derived{Hosts: p.Hosts, Links: map[string]string{}, Shapes: p.Links.Groups(), Bounds: map[string]string{}}
	for _, g := range d.Shapes {
		text := g.Shape.String()
		for _, path := range g.Paths {
			d.Links[path.String()] = text
		}
	}
	for _, s := range p.Injections {
		d.Injections = append(d.Injections, PlannedInjection{
			Fault: s.Fault, Name: s.Name, From: s.From.Seconds(), To: s.To.Seconds(), Patient: s.Patient,
			Entry: s.Entry, Queue: s.Queue, Prepares: s.Prepares, Continues: s.Continues,
			ShortGrace: s.ShortGrace.Seconds(),
		})
	}
	for _, b := range BoundsOf(p) {
		d.Bounds[b.Name] = b.Value
	}
	return d
}

// addEffects adds the effects of the plan's injections. That replays them all, so derive does not do it.
func (d Derived) addEffects(p *plan.Plan) {
	for i, effect := range preview.Effects(p) {
		d.Injections[i].Effect = effect
	}
}

// A Bound is a bound of the plan, written for people.
type Bound struct{ Name, Value string }

// The names of the bounds in plan.json.
const (
	lagName      = "generator's lag"
	lateName     = "links' lateness"
	inFlightName = "operations under way"
	readyName    = "being ready"
	settleName   = "settling"
)

// BoundsOf returns the bounds past which a run of the plan is inconclusive.
func BoundsOf(p *plan.Plan) []Bound {
	return []Bound{
		{lagName, fmt.Sprintf("%v at p99 (%s)", p.Bounds.Lag, plan.LagRule)},
		{lateName, fmt.Sprintf("%v at p99", p.Bounds.Late)},
		{inFlightName, fmt.Sprintf("%d a client", p.Bounds.InFlight)},
		{readyName, p.Bounds.Ready.String()},
		{settleName, p.SettleTimeout().String()},
	}
}

// storedLinks returns the links that the run had, given those that its flags mean today. Without exact shapes, a path
// keeps today's shape if that has the stored text, or if the text cannot be read.
func (f PlanFile) storedLinks(today link.Matrix) link.Matrix {
	if f.Shapes != nil {
		return link.MatrixOf(f.Shapes)
	}
	stored := maps.Clone(today)
	for path, shape := range today {
		text := f.Links[path.String()]
		if text == shape.String() {
			continue
		}
		if parsed, err := link.ShapeOfText(text, shape.Distribution); err == nil {
			stored[path] = parsed
		}
	}
	return stored
}

// restoreHosts replaces the plan's hosts, members and clients with the recorded ones.
func (f PlanFile) restoreHosts(p *plan.Plan) {
	p.Hosts = f.Hosts
	p.Members = nil
	p.Setting.Nodes = nil
	p.Setting.Clients = nil
	for _, h := range f.Hosts {
		switch h.Role {
		case "member":
			p.Members = append(p.Members, reckon.Member{Name: h.Name, Addr: h.Addr})
			p.Setting.Nodes = append(p.Setting.Nodes, h.Name)
		case "client":
			p.Setting.Clients = append(p.Setting.Clients, h.Name)
		}
	}
}

// restoreInjections replaces the plan's injections with the recorded ones, which cannot be executed.
func (f PlanFile) restoreInjections(p *plan.Plan) {
	recorded := f.Injections
	if f.PlanVersion < PlanVersion {
		recorded = completeInjections(recorded, derive(p).Injections)
	}
	seconds := func(s float64) time.Duration { return time.Duration(math.Round(s * 1e9)) }
	var all []plan.Injection
	for i, s := range recorded {
		all = append(all, plan.Injection{
			From: seconds(s.From), To: seconds(s.To), Name: s.Name, Patient: s.Patient, Entry: s.Entry,
			Prepares: s.Prepares, Continues: s.Continues, ShortGrace: seconds(s.ShortGrace),
			Fault: s.Fault, Queue: s.Queue, Index: i,
		})
	}
	p.UseStoredInjections(all)
}

// completeInjections returns the injections of an earlier version of plan.json, with the fields that it lacks. They
// come from today's injection in the same place, or else from one of the same name.
func completeInjections(recorded, today []PlannedInjection) (all []PlannedInjection) {
	byName := map[string]PlannedInjection{}
	for _, s := range today {
		byName[s.Name] = s
	}
	hasSameFaults := slices.EqualFunc(recorded, today, func(a, b PlannedInjection) bool { return a.Fault == b.Fault })
	for i, s := range recorded {
		like := byName[s.Name]
		s.Queue = s.Fault
		if hasSameFaults {
			like = today[i]
			s.Entry = like.Entry
			s.Queue = like.Queue
		}
		s.Prepares = like.Prepares
		s.Continues = like.Continues
		s.ShortGrace = like.ShortGrace
		all = append(all, s)
	}
	return all
}

// restoreBounds copies the recorded bounds into b. A bound that the file lacks is left unchanged.
func (f PlanFile) restoreBounds(b *plan.Bounds) error {
	durations := map[string]*time.Duration{
		lagName: &b.Lag, lateName: &b.Late, readyName: &b.Ready, settleName: &b.Settle,
	}
	if slices.Contains(f.Given, "settle-timeout") { // the file has that flag's value, which bounds nothing else
		delete(durations, settleName)
	}
	for name, to := range durations {
		if f.Bounds[name] == "" {
			continue
		}
		value, _, _ := strings.Cut(f.Bounds[name], " ")
		d, err := time.ParseDuration(value)
		if err != nil {
			return fmt.Errorf("its bound on %s is %q: want a duration first", name, f.Bounds[name])
		}
		*to = d
	}
	if text := f.Bounds[inFlightName]; text != "" {
		value, _, _ := strings.Cut(text, " ")
		n, err := strconv.Atoi(value)
		if err != nil {
			return fmt.Errorf("its bound on %s is %q: want a number first", inFlightName, text)
		}
		b.InFlight = n
	}
	return nil
}
