package rules

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/apprecord"
)

func TestEvidenceIsAboutTheProblemsKeys(t *testing.T) {
	const lostKey = "c1 did not re-register svc/1 | svc/1 is gone with its lease"
	for name, c := range map[string]ruleCase{
		"a lease and a watch": {
			fault: func(w *world) {
				revoked(w)
				w.add("c1", apprecord.Entry{Kind: apprecord.Refused, OfLease: true, Refusal: "not found"})
				w.add("c1", apprecord.Entry{Kind: apprecord.Refused, OfLease: true, Refusal: "not found"})
				w.add("c2", apprecord.Entry{Kind: apprecord.Refused, OfLease: true, Refusal: "another's"})
				w.add("c1", apprecord.Entry{Kind: apprecord.Refused, Refusal: "no leader"})
				w.cancel("c1", 1, "no leader")
			},
			want: lostKey + " | lease request refused: not found (2 times) | still no leased key | " +
				"c1 stopped watching cfg/ | watch of cfg/ cancelled: no leader | still no watch",
		},
		"one of two keys, with a new ID": {
			before: func(w *world) { w.register("c1", 2, "svc/2"); w.register("c2", 3, "svc/3") },
			fault:  func(w *world) { w.revoke(1, 2); w.register("c1", 4, "svc/4") },
			want: "c1 did not re-register svc/* | svc/1 is gone with its lease | svc/2 is gone with its lease | " +
				"svc/4 written with a lease of 20 s | 1 of 2 still missing",
		},
		"a restarted node": {
			fault: func(w *world) { w.restartNode("n2"); w.restartNode("n1") },
			want:  "c1 stopped watching cfg/ | watch of cfg/ lost its connection to n1 | still no watch",
		},
		"a count": {
			before: func(w *world) { w.read("c1", config, 0) },
			fault:  func(w *world) { w.put("cfg/a"); w.wait(1); w.read("c1", config, apprecord.AllAspects) },
			want: "c1 missed a change in cfg/ | cfg/a changed | cfg/ counted, but not read | " +
				"no event or read has shown the change",
		},
	} {
		w := newScenario(apprecord.Config{}, c.before)
		c.fault(w)
		w.judge(t, apprecord.Watches, nil)
		var got []string
		for _, p := range apprecord.ProblemsIn(w.events) {
			got = append(got, strings.TrimPrefix(p.String(), "app on "))
			for _, e := range p.Evidence {
				got = append(got, strings.TrimSuffix(e.Text, " (--app-recovery-timeout)"))
			}
		}
		if strings.Join(got, " | ") != c.want {
			t.Errorf("%s:\n got %q\nwant %s", name, got, c.want)
		}
	}
}

func TestLanesAndCoverage(t *testing.T) {
	w := newScenario(apprecord.Config{}, func(w *world) { w.watch("c1", 2, prefix("idle/")) })
	w.wait(2)
	w.put("cfg/a")
	revoked(w)
	w.wait(2)
	w.register("c2", 2, "svc/2")
	w.notify("c1", "cfg/a")
	w.cancel("c1", 2, "")
	w.judge(t, apprecord.Watches, nil)
	got := fmt.Sprint(apprecord.CoverageIn(w.events))
	for _, l := range apprecord.LanesIn(w.events) {
		got += "\n" + apprecord.Host(l.Instance) + " " + l.Keys
		for _, s := range l.Spans {
			got += fmt.Sprintf(" %s %.0f-%.0f", s.State, (s.From - w.loadAt).Seconds(), (s.To - w.loadAt).Seconds())
		}
	}
	const want = `[{registrations [svc/1]} {watches [cfg/ idle/]} {updates [cfg/]}]
c1 svc/1 held 0-2 missing 2-5
c1 idle/ held 0-5 missing 5-36
c2 svc/1 held 5-36
c1 cfg/ held 0-3 behind 3-5 held 5-36`
	if got != want {
		t.Error(got)
	}
}

func TestLaneIsHeldUntilTheFirstFault(t *testing.T) {
	w := newScenario(apprecord.Config{}, nil)
	w.cancel("c1", 1, "")
	w.judge(t, apprecord.Watches, nil)
	l := apprecord.LanesIn(w.events)[0]
	if assert.Len(t, l.Spans, 2) {
		assert.Equal(t, apprecord.Held, l.Spans[0].State)
	}
}
