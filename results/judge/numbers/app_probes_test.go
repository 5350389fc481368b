package numbers

import (
	"fmt"
	"testing"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// probesOf returns a probe each second that takes 250 ms. A y is one that succeeds.
func probesOf(answers string) (all []apprecord.Probe) {
	for i, answer := range answers {
		all = append(all,
			apprecord.Probe{Call: instant(float64(i)), Return: instant(float64(i) + 0.25), OK: answer == 'y'})
	}
	return all
}

func TestPeriodsOfProbes(t *testing.T) {
	r := readingOf(Info{}, nil)
	for _, tc := range []struct {
		answers                  string
		failing, claimed, proven spanList
	}{
		{"nyynn", spanList{{0, 1}, {3, 9}}, spanList{{1.25, 3}}, spanList{{1.25, 2}}},
		{"ynyyy", spanList{{1, 2}}, spanList{{0.25, 1}, {2.25, 9}}, spanList{{2.25, 4}}},
	} {
		probes := probesOf(tc.answers)
		claimed, proven := apprecord.LeaderTerms(probes, instant(9))
		got := []spanList{periodSeconds(r.record, failingPeriods(probes, instant(9))), periodSeconds(r.record, claimed),
			periodSeconds(r.record, proven)}
		expect(t, tc.answers, got, []spanList{tc.failing, tc.claimed, tc.proven})
	}
	early := []history.Span{{From: 0, To: instant(0)}, {From: 0, To: instant(1)}}
	expect(t, "before the load", periodSeconds(r.record, early), spanList{{0, 1}})
}

func TestLeadershipOfInstances(t *testing.T) {
	r := readingOf(Info{}, nil)
	s := appService(r.record, r.faultWindow, "web", []*appProbes{
		{leader: probesOf("yyynnnn"), unprobed: true}, {leader: probesOf("nyynnyy")}, {unprobed: true},
	})
	expect(t, "leadership", s.Leadership,
		&results.AppLeadership{None: 2250, Several: 750, Overlaps: spanList{{1.25, 2}}})
	expect(t, "unprobed", s.Unprobed, false)
	r = readingOf(Info{}, nil)
	s = appService(r.record, r.faultWindow, "web", []*appProbes{{serving: probesOf("yyn"), unprobed: true}})
	expect(t, "without leaders", []any{s.Leadership, s.Unprobed, s.Instances[0].Failing},
		[]any{nil, true, spanList{{2, 2.25}}})
}

func TestDistinctAnswersOfAnInstance(t *testing.T) {
	var in appProbes
	for i := range 2 * (maxAnswers + 1) {
		in.addAnswer(fmt.Sprint(i%(maxAnswers+1)), float64(i))
	}
	expect(t, "answers", len(in.answers), maxAnswers)
	expect(t, "first answer", in.answers[0], results.AppAnswer{Text: "0", Count: 2, Last: maxAnswers + 1})
}

func TestPeakRequestRate(t *testing.T) {
	sample := func(at float64, requests int) (s usageSample) {
		s.at = instant(at)
		s.Requests = requests
		return s
	}
	samples := []usageSample{sample(0, 100), sample(4, 500), sample(5, 600), sample(10, 650)}
	expect(t, "over five seconds", peakRequestRate(samples), 100)
	expect(t, "a shorter time", peakRequestRate(samples[1:3]), 100)
	expect(t, "one sample", peakRequestRate(samples[:1]), 0)
}

func TestEventsOfAnApplication(t *testing.T) {
	const web1, web2 = "web on c1", "web on c2"
	step := func(at float64, s history.Step, instance string) history.Event {
		return eventAt(at, apprecord.New(s, instance, "web"))
	}
	probe := func(s history.Step, at float64, answer string) history.Event {
		return apprecord.NewProbe(s, web1, apprecord.Probe{Call: instant(at), Return: instant(at), OK: answer == ""},
			answer)
	}
	r := readingOf(Info{}, nil,
		eventAt(-3, apprecord.NewExit(web1, "early", "")), step(-2, apprecord.Ready, web1),
		step(-2, apprecord.Ready, web2),
		eventAt(-1, apprecord.New(apprecord.Ready, "db on c1", "db")),
		step(-2, apprecord.Unprobed, web2), probe(apprecord.Probed, -1, "starting"), probe(apprecord.Probed, 0, "busy"),
		probe(apprecord.Probed, 1, ""), probe(apprecord.LeaderProbe, 2, ""), probe(apprecord.LeaderProbe, 3, "no"),
		eventAt(4, apprecord.NewExit(web2, "1", "bye")), step(21, apprecord.Measured, web1),
		eventAt(22, apprecord.NewExit(web1, "late", "")),
	)
	a := appNumbers(r.record, r.faultWindow)
	expect(t, "exits", a.Exits, []results.AppExit{{Instance: web2, At: 4, Status: "1", LastLine: "bye"}})
	expect(t, "services", []any{len(a.Services), a.Services[0].Unprobed}, []any{2, false})
	in := a.Services[0].Instances[0]
	expect(t, "answers", in.Answers, []results.AppAnswer{{Text: "busy", Count: 1}})
	expect(t, "failing and leading", []spanList{in.Failing, in.Leading}, []spanList{{{0, 1}}, {{2, 3}}})
	r = readingOf(Info{}, nil)
	expect(t, "no application", appNumbers(r.record, r.faultWindow), nil)
}

func TestOnlyABrokenRuleOrAWarningHasARemedy(t *testing.T) {
	for outcome, want := range map[history.Step]bool{
		apprecord.RuleKept: false, apprecord.RuleBroken: true, apprecord.RuleWarned: true,
	} {
		expect(t, string(outcome), appRule(apprecord.Finding{Rule: apprecord.Watches, Outcome: outcome}).Remedy != "",
			want)
	}
}

func TestUsageOfAnApplicationAtItsLimits(t *testing.T) {
	o := observedFor40s(func(second int) apprecord.Usage {
		return apprecord.Usage{Requests: minStormRate * max(0, second-20)}
	}, apprecord.NewProblem(apprecord.Problem{What: apprecord.LeakedLeases}))
	expect(t, "storm, unregistered and leaks", []bool{o.Storm, o.StillUnregistered, o.Leases.Leaks},
		[]bool{false, false, true})
	expect(t, "no samples",
		appObserved(readingOf(Info{}, nil, apprecord.NewFinding(apprecord.Watches.Kept())).record), nil)
}
