package drill

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/seed"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
	_ "github.com/reckon-bench/reckon/systems/etcd"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads/app"
)

// holding returns an application with one lease of that TTL, and one watch.
func holding(ttl float64, rules ...results.AppRule) *results.App {
	const name = "app on c1"
	return &results.App{
		Services: []results.AppService{{Name: "app", Instances: []results.AppInstance{{Name: name}}}},
		Observed: &results.AppObserved{
			Traced: true, Connected: []string{name}, Rules: rules,
			Registrations: []results.AppHolding{{Instance: name, TTL: ttl}}, Watches: []results.AppHolding{{Instance: name}},
		},
	}
}

// pair returns an application with a second instance that holds the same.
func pair(ttl float64) *results.App {
	const name = "app on c2"
	app := holding(ttl)
	s := &app.Services[0]
	o := app.Observed
	s.Instances = append(s.Instances, results.AppInstance{Name: name})
	o.Connected = append(o.Connected, name)
	o.Registrations = append(o.Registrations, results.AppHolding{Instance: name, TTL: ttl})
	return app
}

const warmUp = 3 * time.Second

// surveyOf returns an observation in which the first instance watches the last.
func surveyOf(app *results.App) Observation {
	names := app.Observed.Connected
	return Observation{App: app, Watcher: names[0], Peer: names[len(names)-1], Kept: apprecord.Expectations{
		WarmUp: warmUp, Holdings: []apprecord.Expectation{{Count: 1, Kind: apprecord.LeasedKey, Pattern: "a,b: #/*"}},
	}}
}

// planDrill returns the drill of the application, and the plan of each scenario.
func planDrill(t *testing.T, c Config, app *results.App) (*Drill, map[string]*plan.Plan) {
	t.Helper()
	return planObserved(t, c, surveyOf(app))
}

func planObserved(t *testing.T, c Config, seen Observation) (*Drill, map[string]*plan.Plan) {
	t.Helper()
	must := func(err error) {
		t.Helper()
		require.NoError(t, err)
	}
	c.System = "etcd"
	c.Flags["app"] = []string{"sh -c 'x: [y] # {host}'"}
	if c.Allowed == nil {
		c.Allowed = func(plan.Args, plan.Flags) error { return nil }
	}
	c.Flags["number-clients"] = []string{strconv.Itoa(len(seen.App.Observed.Connected))}
	survey, err := plan.New(c.Survey())
	must(err)
	d, err := New(c, survey, seen)
	must(err)
	f, err := matrix.Parse("drill", d.Matrix)
	must(err)
	cells, err := f.Cells()
	must(err)
	must(f.Plan(cells))
	plans := map[string]*plan.Plan{}
	for _, cell := range cells {
		plans[cell.Label] = cell.Plan()
	}
	return d, plans
}

func TestStepsComeInOrder(t *testing.T) {
	for _, ttl := range []float64{2, 10, float64(maxTTL)} {
		_, plans := planDrill(t, Config{Flags: plan.Flags{}}, pair(ttl))
		for name, want := range map[string]string{ // how it ends; a minus marks a heal
			"compacted":      "compact -compact restart-all -restart-all rewrite-keys -rewrite-keys",
			"cut-off":        "cut rewrite-keys -rewrite-keys compact -compact -cut",
			"peer-restarted": "cut leader -leader compact -compact -cut",
			"no-quorum":      "-leader",
			"long-outage":    "-restart-all rewrite-keys -rewrite-keys",
			"cold-start":     "-restart-all rewrite-keys -rewrite-keys",
			"restored": "-restore-snapshot rewrite-keys -rewrite-keys restore-snapshot -restore-snapshot " +
				"rewrite-keys -rewrite-keys",
		} {
			var steps []string
			for _, e := range plan.Ends(plans[name].Injections) {
				if e.Injection.Queue != plans[name].Injections[0].Queue {
					t.Errorf("%s: %s does not wait", name, e.Injection.Fault)
				}
				if e.Heal {
					e.Injection.Fault = "-" + e.Injection.Fault
				}
				steps = append(steps, e.Injection.Fault)
			}
			if got := strings.Join(steps, " "); !strings.HasSuffix(got, want) {
				t.Errorf("TTL %v, %s: %s", ttl, name, got)
			}
		}
		s := plans["standby-revoked"].Injections
		if assert.Len(t, s, 2, "standby-revoked") {
			assert.True(t, strings.HasSuffix(s[0].Name, "on c2"), "standby-revoked: %+v", s)
			assert.True(t, strings.HasSuffix(s[1].Name, "on c1"), "standby-revoked: %+v", s)
			assert.Equal(t, reckon.TriggerAppJudged, s[1].Once.Kind, "standby-revoked")
		}
	}
}

func TestTimeToRecoverGrowsWithTheOutage(t *testing.T) {
	for _, ttl := range []int{5, 100} {
		d, plans := planDrill(t, Config{Flags: plan.Flags{}}, holding(float64(ttl)))
		p := plans["long-outage"]
		recovery, _ := time.ParseDuration(p.Flags["app-recovery-timeout"][0])
		end := p.Options.Duration - apprecord.MaxDelay + recovery
		if got, want := end-p.Injections[0].To, time.Duration(30+ttl+ttl+60)*time.Second+warmUp; got < want {
			t.Errorf("TTL %d: %v to recover, want %v", ttl, got, want)
		}
		control, err := plan.New(d.Control.Args, d.Control.Flags)
		if assert.NoError(t, err, "TTL %d", ttl) {
			assert.GreaterOrEqual(t, control.Options.Duration, end, "TTL %d", ttl)
			assert.Empty(t, control.Injections, "TTL %d", ttl)
		}
	}
}

func TestEachScenarioCarriesItsExpectations(t *testing.T) {
	d, plans := planDrill(t, Config{Flags: plan.Flags{}}, pair(10))
	for name, p := range plans {
		if got := p.Flags["app-drill"]; !slices.Equal(got, []string{d.Expected.String()}) {
			t.Errorf("%s expects %q", name, got)
		}
		decide := slices.Contains(p.Flags["app-rules"], "true")
		if decide != (name != "restored" && name != "silent-drop") {
			t.Errorf("%s: the rules decide: %v", name, decide)
		}
	}
}

func TestLoadHasAHostOfItsOwn(t *testing.T) {
	_, plans := planDrill(t, Config{Flags: plan.Flags{}, Only: []string{"cut-off"}}, pair(10))
	p := plans["cut-off"]
	var loaded []string
	for i, host := range p.Setting.Clients {
		for range p.Workloads[0].Value.Ops(p.Setting, i, seed.Stream(1, host)) {
			loaded = append(loaded, host)
			break
		}
	}
	app := p.Setting.Services["app"]
	assert.Equal(t, []string{"c1", "c2"}, app, "instances on %v, load on %v", app, loaded)
	assert.Equal(t, []string{"c3"}, loaded, "instances on %v, load on %v", app, loaded)
}

func TestSecondInstanceIsSuggested(t *testing.T) {
	d, _ := planDrill(t, Config{Flags: plan.Flags{}}, holding(10))
	if why := d.Skipped["peer-restarted"]; !strings.Contains(why, "--number-clients 2") {
		t.Error(why)
	}
}

func TestFormats(t *testing.T) {
	d, _ := planDrill(t, Config{Flags: plan.Flags{}}, holding(10))
	d.Matrix = nil
	text, _ := json.Marshal(d)
	got, err := parse(text)
	if assert.NoError(t, err, "%s became %+v", text, got) {
		assert.Equal(t, 1, got.Format, "%s became %+v", text, got)
		assert.Equal(t, d, got, "%s became %+v", text, got)
	}
	if _, err := parse([]byte(`{"held": "other", "format": 2}`)); !errors.Is(err, ErrNewerFormat) {
		t.Errorf("a newer format: %v", err)
	}
	old, err := parse([]byte(`{"command": "reckon drill", "holdings": "3 watches", "held": 3, "skipped": {}}`))
	require.NoError(t, err)
	row := passedRow(old, "cut-off", holding(10))
	assert.Equal(t, warningMark, row.Mark, "2 of 3 holdings in a drill without expectations")
	assert.True(t, strings.HasPrefix(row.Text, "less was"), "2 of 3 holdings in a drill without expectations: %+v", row)
}

// passedRow returns the row of a scenario whose run was valid.
func passedRow(d *Drill, name string, app *results.App, events ...history.Event) Row {
	r := &Result{Scenario: name, Name: name, Verdict: results.StatusValid, App: app, Events: events}
	return d.Report([]*Result{r}).Rows[0]
}

func FuzzParse(f *testing.F) {
	f.Add(`{"format": 1, "expected": "within 1s; 1 key a", "given_up": ["a"], "control": {}}`)
	f.Fuzz(func(t *testing.T, text string) {
		if d, err := parse([]byte(text)); err == nil {
			assert.LessOrEqual(t, d.Format, format)
			assert.NotEmpty(t, d.Notes())
		}
	})
}

func TestOnlyLostHoldingsNeedTheControl(t *testing.T) {
	for _, c := range []struct {
		event history.Event
		want  bool
	}{
		{apprecord.NewFinding(apprecord.Registrations.Judge(apprecord.Problem{What: ""})), true},
		{apprecord.NewFinding(apprecord.Watches.Judge(apprecord.Problem{What: ""})), true},
		{apprecord.New(apprecord.Absent, apprecord.Whole, ""), true},
		{apprecord.NewFinding(apprecord.Watches.Kept()), false},
		{apprecord.NewFinding(apprecord.Updates.Judge(apprecord.Problem{What: ""})), false},
	} {
		events := []history.Event{c.event}
		assert.Equal(t, c.want, (&Drill{Control: &Run{}}).NeedsControl(events),
			"%v: want %v, and never without a control", c.event, c.want)
		assert.False(t, new(Drill).NeedsControl(events), "%v: want %v, and never without a control", c.event, c.want)
	}
}

func TestWhatWaitsForTheHealIsAWarning(t *testing.T) {
	for _, c := range []struct {
		isWatch bool
		state   apprecord.LaneState
		until   time.Duration // seconds; the heal is at 22
		want    string
	}{
		{true, apprecord.Behind, 7, ""},
		{true, apprecord.Behind, 23, "app on c2 waited for its node to see a change in cfg/"},
		{true, apprecord.Missing, 23, ""},
		{false, apprecord.Missing, 20, ""},
		{false, apprecord.Missing, 23, "app on c2 waited for its node to register cfg/"},
	} {
		lane := apprecord.Lane{Instance: "app on c2", Keys: "cfg/", Watch: c.isWatch}
		lane.Spans = []apprecord.Span{{State: c.state, From: 6 * time.Second, To: c.until * time.Second}}
		events := []history.Event{{Kind: history.Restored, At: 22 * time.Second}, apprecord.NewLane(lane)}
		r := passedRow(new(Drill), "node-detached", holding(10), events...).Result
		got := ""
		for _, p := range new(Drill).Report([]*Result{r}).Problems {
			got += p.Title()
		}
		if got != c.want {
			t.Errorf("%+v: got %q, want %q", lane, got, c.want)
		}
	}
}

func TestSilentDropSaysWhenItWasNoticed(t *testing.T) {
	reopened := apprecord.New(apprecord.Reopened, "app on c1", "cfg/")
	row := passedRow(new(Drill), "silent-drop", holding(10),
		history.NewInjected(history.Injection{Fault: "drop-connections"}).When(2*time.Second),
		reopened.When(5*time.Second), reopened.When(14*time.Second))
	if !strings.HasPrefix(row.Text, "noticed after 12.0 s, ") {
		t.Error(row.Text)
	}
}

func TestFaultsOutlastTheLeases(t *testing.T) {
	for _, ttl := range []float64{2, 10, float64(maxTTL)} {
		flags := plan.Flags{"auth": {"true"}, "number-nodes": {"5"}, "etcd-flag": {"log-level=warn"}}
		flags["app-view"] = []string{"cat out"}
		flags["app-change"] = []string{"etcdctl del k"}
		app := pair(ttl)
		app.Observed.Rules = []results.AppRule{{Name: "view", Outcome: "kept"}}
		_, plans := planDrill(t, Config{Flags: flags}, app)
		if len(plans) != len(Names())-3 { // the survey has seen no single requests
			t.Fatalf("TTL %v: %d scenarios", ttl, len(plans))
		}
		for _, name := range []string{"cut-off", StaleView, "peer-restarted", "no-quorum", "long-outage"} {
			outlasts := func(s plan.Injection) bool { return s.To-s.From >= time.Duration(ttl+10)*time.Second }
			if !slices.ContainsFunc(plans[name].Injections, outlasts) {
				t.Errorf("TTL %v: %s has only shorter faults: %v", ttl, name, plans[name].Injections)
			}
		}
		p := plans["token-expired"]
		command := strings.Join(p.System.Command(p.Members[0], p.Members).Args, " ")
		assert.Contains(t, command, ",ttl=15s", "token-expired starts %s", command)
		assert.Contains(t, command, "--log-level=warn", "token-expired starts %s", command)
	}
}

func TestRuleThatFailsWithoutAFaultIsRefused(t *testing.T) {
	app := holding(10, results.AppRule{Name: "watches", Outcome: "broken", Detail: "it stopped"})
	_, err := New(Config{}, nil, surveyOf(app))
	assert.ErrorContains(t, err, "it stopped; if that is intended, add --app-ignore watches")
}

func TestApplicationThatCannotFailIsRefused(t *testing.T) {
	idle := holding(10, results.AppRule{Name: "watches", Outcome: "not checked"})
	idle.Observed.Registrations = nil
	idle.Observed.Watches = nil
	planDrill(t, Config{Flags: plan.Flags{}}, idle) // its probe can fail
	idle.Services[0].Unprobed = true
	_, err := New(Config{}, nil, Observation{App: idle})
	assert.ErrorContains(t, err, "holds no leased key and no watch; if its log shows no error, add --app-probe")
}

func TestSkippedScenariosAreReported(t *testing.T) {
	app := holding(10)
	app.Observed.Registrations = nil
	d, plans := planDrill(t, Config{
		Flags: plan.Flags{}, Only: []string{"lease-revoked", "compacted", "cut-off"},
		Allowed: func(_ plan.Args, f plan.Flags) error {
			if strings.Contains(f["faults"][0], "reset") {
				return errors.New("no resets here")
			}
			return nil
		},
	}, app)
	if len(plans) != 1 || plans["compacted"] == nil {
		t.Errorf("planned\n%s", d.Matrix)
	}
	want := []string{
		"the application holds no leased key and 1 watch",
		"lease-revoked is skipped: it keeps no lease alive", "cut-off is skipped: no resets here",
		"--only leaves out 9 scenarios",
	}
	if !slices.Equal(d.Notes(), want) {
		t.Errorf("notes %q", d.Notes())
	}
}

func TestAnAllowedOverlapOfLeadersIsShown(t *testing.T) {
	app := holding(10, results.AppRule{Name: "leader", Outcome: "kept"})
	app.Services[0].Leadership = &results.AppLeadership{Overlaps: [][2]float64{{4, 5.5}}}
	row := passedRow(new(Drill), "cut-off", app)
	assert.Equal(t, passedMark, row.Mark, "want a pass and the overlap")
	assert.Contains(t, row.Text, "two leaders for 1.5", "want a pass and the overlap")
}

func TestLeasesWithoutKeysAreRevokedAndOutlasted(t *testing.T) {
	for _, c := range []struct {
		registered   float64 // its TTL; 0 for no registration
		session, cut time.Duration
		skipped      string
	}{
		{0, time.Minute, 70 * time.Second, ""},
		{5, time.Minute, 70 * time.Second, ""},
		{5, time.Hour, 15 * time.Second, ""},
		{0, time.Hour, 10 * time.Second, "it has a lease of more than 120 s"},
		{0, 0, 10 * time.Second, "it keeps no lease alive"},
	} {
		seen := surveyOf(holding(c.registered))
		if seen.Kept.LeaseTTL = c.session; c.registered == 0 {
			seen.App.Observed.Registrations = nil
		}
		d, plans := planObserved(t, Config{Flags: plan.Flags{}, Only: []string{"cut-off", "lease-revoked"}}, seen)
		cut := plans["cut-off"].Injections[0]
		assert.Equal(t, c.cut, cut.To-cut.From, "%+v", c)
		assert.Equal(t, c.skipped, d.Skipped["lease-revoked"], "%+v", c)
	}
}

func TestQuickChoosesFromTheSurvey(t *testing.T) {
	for name, c := range map[string]struct {
		registers, locks, probed bool
		onlyWatches              bool
		also                     string
		want                     string
	}{
		"only watches":           {onlyWatches: true, want: "cut-off no-quorum"},
		"a session":              {want: "cut-off lease-revoked"},
		"registrations":          {registers: true, want: "cut-off lease-revoked long-outage"},
		"short locks":            {locks: true, want: "cut-off lease-revoked reply-lost"},
		"a leader's lock":        {registers: true, locks: true, want: "cut-off lease-revoked long-outage reply-lost standby-revoked"},
		"a leader probe":         {registers: true, probed: true, want: "cut-off lease-revoked long-outage standby-revoked"},
		"beside another by name": {also: "compacted", want: "compacted cut-off lease-revoked"},
	} {
		seen := surveyOf(pair(10))
		seen.TakesLocks = c.locks
		seen.Kept.LeaseTTL = time.Minute
		seen.Requests.Kinds = map[apprecord.RequestFault][]apprecord.RequestKind{apprecord.DropReplies: {"put a"}}
		if !c.registers {
			seen.App.Observed.Registrations = nil
		}
		if c.onlyWatches {
			seen.Kept.LeaseTTL = 0
		}
		if c.probed {
			seen.App.Observed.Rules = []results.AppRule{{Name: "leader", Outcome: "kept"}}
		}
		d, plans := planObserved(t, Config{Flags: plan.Flags{}, Only: []string{Quick, c.also}}, seen)
		if got := strings.Join(slices.Sorted(maps.Keys(plans)), " "); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
		whole, all := planObserved(t, Config{Flags: plan.Flags{}}, seen)
		want := fmt.Sprintf("--only left out %d.", len(all)-len(plans))
		got := d.Report(nil).Headline
		assert.Contains(t, got, want, name)
		assert.Zero(t, whole.LeftOut, name)
	}
}

func TestKeyChangesBeforeAndWhileRequestsAreDropped(t *testing.T) {
	seen := surveyOf(holding(10))
	seen.Requests.LongestTTL = 10 * time.Second
	seen.Requests.Kinds = map[apprecord.RequestFault][]apprecord.RequestKind{apprecord.DropRequests: {"get a"}}
	_, plans := planObserved(t, Config{Flags: plan.Flags{}, Only: []string{"request-dropped"}}, seen)
	var got []string
	for _, e := range plan.Ends(plans["request-dropped"].Injections) {
		if !e.Heal {
			got = append(got, e.Injection.Fault)
		} else if e.Injection.Fault == "drop-requests" {
			break
		}
	}
	if want := []string{"rewrite-keys", "drop-requests", "rewrite-keys", "revoke-leases"}; !slices.Equal(got, want) {
		t.Errorf("until the round ends: got %q, want %q", got, want)
	}
}
