package results

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// A Format is the version of a run's directory: of plan.json and of every file beside it.
type Format int

// CurrentFormat is the format in which runs are recorded. Directories without one are older.
const CurrentFormat Format = 1

// newerFormatError is the error of a directory whose format is newer than this reckon.
type newerFormatError int

func (n newerFormatError) Error() string {
	return fmt.Sprintf("its format is %d, and this reckon (%s) reads formats up to %d: use a newer reckon",
		int(n), ThisVersions()["reckon"], CurrentFormat)
}

// UnmarshalJSON refuses a format that is newer than this reckon.
func (f *Format) UnmarshalJSON(b []byte) error {
	var n int
	if err := json.Unmarshal(b, &n); err != nil {
		return fmt.Errorf("format: %w", err)
	}
	if Format(n) > CurrentFormat {
		return newerFormatError(n)
	}
	*f = Format(n)
	return nil
}

// Plan returns the plan against which the record is checked. It is built from the arguments and flags, but takes
// hosts, injections and bounds from plan.json, because another version of reckon may have derived them differently. If
// this version wrote them and they differ, the file was edited, and Plan returns an error. Secrets stay masked.
func (d *Dir) Plan() (*plan.Plan, PlanFile, error) { return d.recordedPlan(false) }

// PlanWithSecrets is Plan with the real secrets, for starting the run's processes. It needs the private file.
func (d *Dir) PlanWithSecrets() (*plan.Plan, PlanFile, error) { return d.recordedPlan(true) }

func (d *Dir) recordedPlan(withSecrets bool) (*plan.Plan, PlanFile, error) {
	p, f, err := d.rebuild(withSecrets)
	if err != nil {
		return nil, f, err
	}
	for _, part := range f.Others {
		switch part {
		case "hosts":
			f.restoreHosts(p)
		case "strikes":
			f.restoreInjections(p)
		}
	}
	p.FirstLeader = f.FirstLeader
	for _, w := range p.Workloads {
		if load, ok := w.Value.(reckon.VersionedLoad); ok {
			load.UseLoadVersion(f.LoadVersion)
		}
	}
	if err := f.restoreBounds(&p.Bounds); err != nil {
		return nil, f, fmt.Errorf("plan of %s: %w", d, err)
	}
	return p, f, nil
}

// PlanAgain returns the plan for another run of the recorded words and flags, as this version of
// reckon makes it. The flags mean what they did in the run's plan version. It has the real secrets, and so needs
// the private file.
func (d *Dir) PlanAgain() (*plan.Plan, PlanFile, error) {
	p, f, err := d.rebuild(true)
	if err != nil {
		return nil, f, err
	}
	if f.PreferLeader == "" && f.FirstLeader == "" && p.Leader() == "" && p.FirstLeader != "" { // an election decided
		if f.Backend != Simulated { // a simulated election repeats itself
			f.FirstLeader = d.electedLeader()
		}
		f.PreferLeader = cmp.Or(f.FirstLeader, plan.AnyLeader)
	}
	if preferred := f.PreferLeader; preferred != "" {
		p.Options.PreferLeader, p.Flags[plan.LeaderFlag] = preferred, []string{preferred}
		p.FirstLeader = f.FirstLeader
		p.Given = withName(p.Given, plan.LeaderFlag)
	}
	// A command line has only the given flags. Without this one, it would not repeat a run from before the flag existed.
	if slices.Contains(p.Flags[link.CongestionFlag], link.CongestionHost) {
		p.Given = withName(p.Given, link.CongestionFlag)
	}
	if version := p.Options.PlanVersion; version != reckon.PlanVersion {
		p.Flags[reckon.PlanVersionFlag] = []string{strconv.Itoa(version)}
		p.Given = withName(p.Given, reckon.PlanVersionFlag)
	}
	return p, f, nil
}

// HasFormerMeaning reports whether the run's arguments and flags give other links or faults today than in its plan
// version.
func (f PlanFile) HasFormerMeaning() bool {
	if f.PlanVersion == reckon.PlanVersion {
		return false
	}
	then, thenErr := f.rebuildPlan()
	f.PlanVersion = reckon.PlanVersion
	now, err := f.rebuildPlan()
	return thenErr == nil && (err != nil || !reflect.DeepEqual(derive(then), derive(now)))
}

// electedLeader returns the node that led when the load began, or "" if neither the summary nor the record says.
func (d *Dir) electedLeader() (node string) {
	if s, err := d.ReadSummary(); err == nil {
		return s.Leaders.At(0)
	}
	events, _ := d.Events() // a plan alone can be repeated too
	load, _ := (&history.History{Events: events}).PhaseStart("load")
	for _, e := range events {
		if e.Kind == history.Leads && e.At <= load {
			node = cmp.Or(e.Subject, node)
		}
	}
	return node
}

// rebuild returns the plan that this version of reckon makes of the recorded arguments and flags.
func (d *Dir) rebuild(withSecrets bool) (*plan.Plan, PlanFile, error) {
	f, err := d.ReadPlan()
	if err == nil && withSecrets {
		err = d.reveal(&f)
	}
	if err != nil {
		return nil, f, err
	}
	p, err := f.rebuildPlan()
	if err != nil {
		return nil, f, fmt.Errorf("make the plan of %s again: %w", d, err)
	}
	p.Use(f.Prepared)
	p.SetImport(f.Import)
	p.Origin.Warnings = f.Origin.Warnings
	if f.Backend == "" {
		return nil, f, fmt.Errorf("plan of %s: it names no link backend", d)
	}
	f.Others = f.differingParts(derive(p))
	changed := slices.DeleteFunc(slices.Clone(f.Others), func(part string) bool {
		return part == "bounds" && f.Format == 0 // format 0 had other bounds
	})
	if len(changed) > 0 && f.Versions["reckon"] == ThisVersions()["reckon"] {
		return nil, f, fmt.Errorf("plan of %s: its %s do not follow from its arguments and flags: "+
			"they were changed by hand", d, strings.Replace(strings.Join(changed, " and "), "strikes", "faults", 1))
	}
	return p, f, nil
}

// rebuildPlan builds the plan from the recorded arguments and flags.
func (f PlanFile) rebuildPlan() (*plan.Plan, error) {
	if f.Backend == Elsewhere {
		return plan.Observed(f.Words, f.Flags, f.Given, true)
	}
	if f.Block != "" {
		f.addFlag(plan.BlockFlag, f.Block)
	}
	if f.PreferLeader != "" && slices.ContainsFunc(f.Flags["balance"], plan.IsLeaderRole) { // the clients follow it
		f.addFlag(plan.LeaderFlag, f.PreferLeader)
	}
	// It is not given, so that the plan's flags stay those of the file.
	flags := plan.Flags{reckon.PlanVersionFlag: {strconv.Itoa(cmp.Or(f.PlanVersion, reckon.FirstPlanVersion))}}
	maps.Copy(flags, f.Flags)
	return plan.Again(f.Words, flags, f.Given, f.Backend == Simulated)
}

// addFlag adds a given flag, without changing other copies of the file.
func (f *PlanFile) addFlag(name, value string) {
	flags := plan.Flags{name: {value}}
	maps.Copy(flags, f.Flags)
	f.Flags = flags
	f.Given = withName(f.Given, name)
}

// withName returns a sorted copy of the names that has this one once.
func withName(names []string, name string) []string {
	return slices.Compact(slices.Sorted(slices.Values(append(slices.Clone(names), name))))
}

// differingParts returns the names of the recorded parts that differ from now.
func (f PlanFile) differingParts(now Derived) (parts []string) {
	for _, part := range []struct {
		name      string
		then, now any
	}{
		{"hosts", f.Hosts, now.Hosts}, {"links", f.Links, now.Links},
		{"strikes", withoutNames(f.Strikes), withoutNames(now.Strikes)}, {"bounds", f.Bounds, now.Bounds},
	} {
		if !reflect.DeepEqual(part.then, part.now) {
			parts = append(parts, part.name)
		}
	}
	return parts
}

// restoreHosts replaces the plan's hosts, members and clients with the recorded ones.
func (f PlanFile) restoreHosts(p *plan.Plan) {
	p.Hosts, p.Members, p.Setting.Nodes, p.Setting.Clients = f.Hosts, nil, nil, nil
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
	byName := map[string]plan.Strike{}
	for _, s := range p.Strikes {
		byName[s.Name] = s
	}
	p.Strikes = nil
	seconds := func(s float64) time.Duration { return time.Duration(math.Round(s * 1e9)) }
	for i, s := range f.Strikes {
		p.Strikes = append(p.Strikes, plan.Strike{
			Strike: reckon.Strike{
				From: seconds(s.From), To: seconds(s.To), Name: s.Name, Patient: s.Patient,
				Prepares: byName[s.Name].Prepares, Continues: byName[s.Name].Continues,
				ShortGrace: byName[s.Name].ShortGrace,
			},
			Fault: s.Fault, Queue: s.Fault, Index: i,
		})
	}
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
