// Package drill plans the scenarios of reckon drill as a matrix, and describes their results. It is pure.
//
// A first run without a fault, the survey, shows what the application holds. [New] derives the scenarios from that.
// A longer run without a fault, the control, shows what it gives up by itself.
//
// A scenario is inconclusive, and is repeated, if:
//
//   - one of its faults did not happen;
//   - etcd itself did not recover, or stood still again and cost the application a key or a watch;
//   - before the first fault, the application lacked something that it had in the survey;
//   - neither a rule nor a probe could be checked.
package drill

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/apprecord/rules"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/show/scorecard"
)

// Times in seconds.
const (
	// A survey watches the application before the load, so its load is short.
	surveyLoad, baselineLoad = 2, 8
	// slack is for how long the load goes on after a scenario's last step, unless all rules hold sooner.
	slack = 15
	// settling is about how long a run takes beyond its load and the time to recover.
	settling   = 5
	firstFault = 2
	maxDelay   = int(apprecord.MaxDelay / time.Second)
	// maxTTL bounds the TTL from which the lengths of faults are derived.
	maxTTL = int(apprecord.MaxTTL / time.Second)
	// baseRecovery and maxRecovery are the default and the limit of --app-recovery-timeout.
	baseRecovery, maxRecovery = 30, 120
)

// Config is what the user asked for.
type Config struct {
	System string
	Flags  plan.Flags // of every run
	Only   []string   // the scenarios to run, or Quick; all if it is empty
	// Allowed returns an error if a run cannot be made on this machine, or with these flags.
	Allowed func(plan.Args, plan.Flags) error
}

// ErrUnsupported is wrapped by an error of Config.Allowed that another machine would not give.
var ErrUnsupported = errors.New("this machine cannot run it")

// A Drill is a planned drill. Its JSON is kept beside the matrix, for --resume.
type Drill struct {
	Format   int                    `json:"format"`  // 0 in a drill without expectations
	Command  string                 `json:"command"` // repeats the drill; the caller sets it
	Holdings string                 `json:"holdings"`
	Held     int                    `json:"held"`    // the number of leased keys and watches in Holdings
	Skipped  map[string]string      `json:"skipped"` // the reason, by scenario
	Expected apprecord.Expectations `json:"expected"`
	GivenUp  []string               `json:"given_up,omitempty"` // the holdings that are not expected
	Gaps     []string               `json:"gaps,omitempty"`     // what the rules leave out
	Control  *Run                   `json:"control,omitempty"`  // nil if nothing is expected
	Matrix   []byte                 `json:"-"`

	// GivenUpLater has the holdings that the control has shown to be given up too.
	GivenUpLater []string `json:"given_up_later,omitempty"`
	// Startup is about how many seconds a scenario takes until its load.
	Startup int `json:"startup_s,omitempty"`
	// Unsupported names the skipped scenarios that apply, but that the machine cannot run. Such a drill cannot pass.
	Unsupported []string `json:"unsupported,omitempty"`
	// LeftOut counts the scenarios that apply, but that --only did not select.
	LeftOut int `json:"left_out,omitempty"`
}

// format is the version of a Drill's JSON.
const format = 1

// ErrNewerFormat is wrapped by the error of a drill that a newer reckon has begun.
var ErrNewerFormat = errors.New("use a newer reckon")

// parse reads the JSON of a Drill.
func parse(text []byte) (*Drill, error) {
	var version struct{ Format int }
	if json.Unmarshal(text, &version) == nil && version.Format > format {
		return nil, fmt.Errorf("its format is %d, and this reckon reads formats up to %d: %w",
			version.Format, format, ErrNewerFormat)
	}
	var d Drill
	if err := json.Unmarshal(text, &d); err != nil {
		return nil, err
	}
	return &d, nil
}

// A Run is a run of a drill that is not in its matrix.
type Run struct {
	Args    plan.Args  `json:"words"`
	Flags   plan.Flags `json:"flags"`
	Seconds int        `json:"seconds"` // of its load
}

// An Observation is what runs without a fault have shown.
type Observation struct {
	App           *results.App
	Kept          apprecord.Expectations
	GivenUp, Gaps []string
	Watcher, Peer string // see rules.Tracker.Peers
	Stall         time.Duration
	Requests      rules.RequestSurvey
	TakesLocks    bool // short ones, or a leader's
}

// Observe returns the observation of one run, from its summary and its replayed record.
func Observe(app *results.App, t *rules.Judge) Observation {
	o := Observation{App: app, Stall: t.Stall(), Requests: t.SurveyRequests(), TakesLocks: len(t.LockPatterns()) > 0}
	o.Kept, o.GivenUp = t.Kept()
	o.Watcher, o.Peer = t.Peers()
	for _, rule := range apprecord.Rules() {
		o.Gaps = append(o.Gaps, describeGaps(rule, t.Gaps[rule])...)
	}
	return o
}

// NeedsControl reports whether a scenario's events accuse the application of something that it may also do without a
// fault. A scenario in which the rules only warn is not worth the control's time.
func (d *Drill) NeedsControl(events []history.Event) bool {
	warnsOnly := slices.ContainsFunc(events, func(e history.Event) bool { return e.Step == apprecord.Measured })
	return d.Control != nil && slices.ContainsFunc(events, func(e history.Event) bool {
		accuses := (e.Step == apprecord.RuleBroken || e.Step == apprecord.RuleWarned) && !warnsOnly
		return e.Kind == apprecord.Kind && (e.Step == apprecord.Absent || (accuses && rules.NeedsSurvey(e.Subject)))
	})
}

// Survey returns the arguments and flags of the run without a fault.
func (c Config) Survey() (plan.Args, plan.Flags) {
	flags := plan.Flags{"app-rules": {"true"}, "app-restart": {"true"}, "duration": seconds(surveyLoad)}
	flags["app-drill"] = []string{string(apprecord.Survey)}
	flags["link-latency"] = seconds(0) // the kernel then carries the packets, which leaves the CPU to the application
	if c.Flags["app-leader"] != nil && c.Flags["compose"] == nil {
		flags["number-clients"] = []string{"2"}
	}
	maps.Copy(flags, c.Flags)
	return plan.Args{System: c.System, Topology: "simple", Workload: "app", Fault: "none"}, flags
}

func seconds(n int) []string { return []string{fmt.Sprintf("%ds", n)} }

// application is what the scenarios depend on.
type application struct {
	*results.AppObserved
	ttl        int // seconds
	warmUp     int // the seconds that it needs to acquire everything
	nodes      []string
	hosts      []string // of the instances that use etcd
	firstHosts []string // of the first such instance of each service
	// candidates has the hosts of the first service in which several instances hold leased keys.
	candidates    []string
	watcher, peer string // hosts; see rules.Tracker.Peers
	auth, locks   bool
	requests      requests
}

func newApplication(survey *plan.Plan, seen Observation) application {
	o := seen.App.Observed
	a := application{
		AppObserved: o, ttl: min(int(o.LongestTTL()), maxTTL), warmUp: int(seen.Kept.WarmUp.Seconds()),
		watcher: apprecord.Host(seen.Watcher), peer: apprecord.Host(seen.Peer),
		nodes: survey.Setting.Nodes, auth: slices.Contains(survey.Flags["auth"], "true"),
	}
	a.requests = newRequests(survey, seen)
	a.locks = seen.TakesLocks
	if ttl := seen.Kept.LeaseTTL; ttl <= apprecord.MaxTTL {
		a.ttl = max(a.ttl, int(ttl.Seconds()))
	}
	for _, s := range seen.App.Services {
		var hosts, registered []string
		for _, in := range s.Instances {
			if slices.ContainsFunc(o.Registrations, func(h results.AppHolding) bool { return h.Instance == in.Name }) {
				registered = append(registered, apprecord.Host(in.Name))
			}
			if !o.Traced || slices.Contains(o.Connected, in.Name) {
				hosts = append(hosts, apprecord.Host(in.Name))
			}
		}
		if len(registered) > 1 && a.candidates == nil {
			a.candidates = registered
		}
		a.hosts = append(a.hosts, hosts...)
		a.firstHosts = append(a.firstHosts, hosts[:min(1, len(hosts))]...)
	}
	return a
}

// New plans the scenarios from the survey's plan and result. It returns an error if a rule is broken without any
// fault. Only the user can tell whether that rule does not fit, or has found a bug. It also returns an error if no
// scenario could fail.
func New(c Config, survey *plan.Plan, seen Observation) (*Drill, error) {
	d := &Drill{
		Format: format, Holdings: scorecard.AppHoldings(seen.App.Observed), Held: countHeld(seen.App.Observed),
		Skipped: map[string]string{}, Expected: seen.Kept, GivenUp: seen.GivenUp, Gaps: seen.Gaps,
		Startup: startupSeconds(seen),
	}
	if err := d.checkJudgeable(seen.App); err != nil {
		return nil, err
	}
	args, common := c.Survey()
	common["app-drill"] = []string{d.Expected.String()}
	common["duration"] = seconds(baselineLoad)
	common["number-clients"] = []string{strconv.Itoa(len(survey.Setting.Clients) + 1)} // one more for the light load
	file := matrixFile{
		System: args.System, Topology: args.Topology, Workload: args.Workload,
		Top: matrixBlock{baseline, args.Fault, yamlFlags(common)},
	}
	a := newApplication(survey, seen)
	if !d.includes(c, scenario{name: baseline}, a) {
		file.Exclude = map[string]string{"fault": args.Fault}
	}
	args.Fault = "timeline"
	longest := runLength(common)
	for _, s := range scenarios {
		if !d.includes(c, s, a) {
			continue
		}
		own := s.flags(a, common)
		all := maps.Clone(common)
		maps.Copy(all, own)
		if err := c.Allowed(args, all); err != nil {
			d.Skipped[s.name] = err.Error()
			if errors.Is(err, ErrUnsupported) {
				d.Unsupported = append(d.Unsupported, s.name)
			}
		} else {
			file.Include = append(file.Include, matrixBlock{s.name, args.Fault, yamlFlags(own)})
			longest = max(longest, a.roundLength(s.requestFault)+runLength(all)-maxDelay)
		}
	}
	if len(file.Include) == 0 && file.Exclude != nil {
		if len(d.Unsupported) > 0 {
			return nil, fmt.Errorf("scenario %s: %s", d.Unsupported[0], d.Skipped[d.Unsupported[0]])
		}
		why := cmp.Or(d.Skipped[c.Only[0]], d.Skipped[firstScenario]) // Quick has that one
		return nil, fmt.Errorf("--only %s: does not apply to the application: %s", c.Only[0], why)
	}
	if len(d.Expected.Holdings)+len(d.Expected.Routines) > 0 {
		args.Fault = "none"
		common["duration"] = seconds(longest + settling)
		d.Control = &Run{args, common, longest + settling}
	}
	var text bytes.Buffer
	encoder := yaml.NewEncoder(&text)
	encoder.SetIndent(2)
	err := encoder.Encode(file)
	d.Matrix = text.Bytes()
	return d, err
}

// checkJudgeable returns an error if a rule is broken without any fault, or if no scenario could fail.
func (d *Drill) checkJudgeable(app *results.App) error {
	for _, rule := range app.Observed.Rules {
		if rule.IsBroken() {
			return fmt.Errorf("without any fault, %s; if that is intended, add --app-ignore %s", rule.Detail, rule.Name)
		}
	}
	keepsHoldings := len(d.Expected.Holdings) > 0 && slices.ContainsFunc(app.Observed.Rules, results.AppRule.IsKept)
	hasRoutines := len(d.Expected.Polls()) > 0 || (len(d.Expected.Routines) > 0 && d.Expected.LockTime > 0)
	if keepsHoldings || hasRoutines || isProbed(app) || app.Observed.Rule(string(apprecord.Leader)).IsKept() {
		return nil
	}
	return fmt.Errorf("no rule applies to the application, which holds %s; "+
		"if its log shows no error, add --app-probe with a request that needs etcd",
		strings.Join(append([]string{d.Holdings}, d.omissions()...), "; "))
}

// runLength returns the seconds of a run's load and of its time to recover.
func runLength(flags plan.Flags) int {
	return int((flagDuration(flags, "duration", 0) + Task{Flags: flags}.Recovery()).Seconds())
}

func isProbed(app *results.App) bool {
	return slices.ContainsFunc(app.Services, func(s results.AppService) bool { return !s.Unprobed })
}

func countHeld(o *results.AppObserved) int { return len(o.Registrations) + len(o.Watches) }

// includes reports whether the drill runs the scenario. It notes why a selected one is skipped.
func (d *Drill) includes(c Config, s scenario, a application) bool {
	var why string
	if s.skip != nil {
		why = s.skip(a)
	}
	isQuick := slices.Contains(c.Only, Quick) && s.quick != nil && s.quick(a)
	isSelected := len(c.Only) == 0 || slices.Contains(c.Only, s.name) || isQuick
	if isSelected && why != "" {
		d.Skipped[s.name] = why
	} else if !isSelected && why == "" {
		d.LeftOut++
	}
	return isSelected && why == ""
}

// recovery returns the seconds that the application has to recover. An old lease may have to expire first, also
// that of a short lock. A client that doubles its wait after each failed attempt may wait for as long again as the
// outage lasted. An instance may have to start again.
func (a application) recovery(outage int, common plan.Flags) int {
	usual := time.Duration(baseRecovery+max(a.ttl, a.requests.leaseTTL())+outage+a.warmUp) * time.Second
	return int(flagDuration(common, "app-recovery-timeout", usual).Seconds())
}

// flags returns the flags in which the scenario differs from the common ones.
func (s scenario) flags(a application, common plan.Flags) plan.Flags {
	t := &timeline{canWrite: withoutWatches(a) == "", recovery: a.recovery(0, common)}
	s.schedule(a, t)
	recovery := a.recovery(t.outage, common)
	load := t.end + max(slack, recovery-maxRecovery) + maxDelay
	flags := plan.Flags{"faults": {strings.Join(t.entries, "; ")}, "duration": seconds(load)}
	if common["app-recovery-timeout"] == nil {
		flags["app-recovery-timeout"] = seconds(min(recovery, maxRecovery))
	}
	a.addRequestFlags(s.requestFault, flags, common)
	if s.warnsOnly {
		flags["app-rules"] = []string{"false"}
	}
	s.addIgnoredRules(flags, common)
	if s.etcdFlag != "" {
		flags["etcd-flag"] = append(slices.Clone(common["etcd-flag"]), s.etcdFlag)
	}
	return flags
}

// Notes returns what readers of the matrix must know beside its cells.
func (d *Drill) Notes() []string {
	notes := append([]string{"the application holds " + d.Holdings}, d.omissions()...)
	if polls := d.Expected.Polls(); len(polls) > 0 {
		notes[0] += ", and polls " + listNames(polls, maxTitleNames)
	}
	for _, name := range Names() {
		if why := d.Skipped[name]; why != "" {
			notes = append(notes, name+" is skipped: "+why)
		}
	}
	if d.LeftOut > 0 {
		notes = append(notes, "--only leaves out "+human.CountOf(d.LeftOut, "scenario"))
	}
	return notes
}

// omissions returns a line for each thing that the drill does not expect or check.
func (d *Drill) omissions() []string { return append(describeGivenUp(d.GivenUp), d.Gaps...) }

// describeGivenUp returns a line that names the holdings, if there are any.
func describeGivenUp(names []string) []string {
	if len(names) == 0 {
		return nil
	}
	const maxNamed = 5
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	return []string{"given up without a fault, and so not expected back: " + listNames(names, maxNamed)}
}

type matrixFile struct {
	System, Topology, Workload string

	Blocks bool // false: each scenario draws its own targets, so that a drill covers more of them

	Top     matrixBlock       `yaml:",inline"`
	Exclude map[string]string `yaml:",omitempty"`
	Include []matrixBlock     `yaml:",omitempty"`
}

type matrixBlock struct {
	Name, Fault string
	Flags       map[string]any
}

// yamlFlags returns the flags as a matrix file has them. There, the values of a repeated flag are a list in a list.
func yamlFlags(flags plan.Flags) map[string]any {
	converted := map[string]any{}
	for name, values := range flags {
		if len(values) == 1 {
			converted[name] = values[0]
		} else {
			converted[name] = [][]string{values}
		}
	}
	return converted
}
