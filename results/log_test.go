package results

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
)

var epoch = time.Date(2026, 1, 2, 3, 4, 0, 0, time.UTC)

// entry returns a line of etcd, ms milliseconds after the start of the load.
func entry(ms int, message, fields string) string {
	at := epoch.Add(2*time.Second + time.Duration(ms)*time.Millisecond).In(time.FixedZone("", 3600))
	return fmt.Sprintf(`{"level":"info","ts":%q,"msg":%q%s}`+"\n", at.Format("2006-01-02T15:04:05.000Z0700"),
		message, fields)
}

// open returns the logs of a run whose load starts after two seconds, with a fault one second later.
func open(t *testing.T, redact bool, files map[string]string) *Logs {
	dir, err := Create(filepath.Join(t.TempDir(), "run"))
	require.NoError(t, err)
	for name, content := range files {
		require.NoError(t, errors.Join(dir.MakeDir("logs"), dir.WriteFile("logs/"+name, []byte(content))))
	}
	return OpenLogs(dir, []history.Event{
		history.NewBuild(epoch), history.NewPhase("load").When(2 * time.Second),
		{At: 3 * time.Second, Kind: history.Injected, Subject: "leader", Detail: "killed n1"},
	}, redact)
}

func printed(l *Logs) (s string) {
	for line := range FoldLogs(l.Lines(time.Millisecond, 5*time.Second)) {
		s += fmt.Sprintln(line.Time(), line.Source, line.Text(50))
	}
	return s
}

func TestLinesShareOneClock(t *testing.T) {
	const peer = `,"peer":"8b4182fe5b23c470"`
	got := printed(open(t, false, map[string]string{
		"n1.log": entry(-900, "starting", `,"local-member-id":"8b4182fe5b23c470"`),
		"n2.log": entry(900, "lost", peer) + entry(1100, "lost", peer) + entry(1200, "lost", peer) +
			entry(2200, "lost", peer) + "panic: 8b4182fe5b23c470\n" + entry(6000, "too late", ""),
		"n3.log": entry(3_600_000, "skewed", ""), "n3.times": "0 6000000000\n",
		"app-c1.log":   "up\n\x1b[2J" + strings.Repeat(" ", 3*MaxLogLineBytes) + "skipped\nlast",
		"app-c1.times": "0 2500000000\n3 3150000000\n99 5000000000\n49",
	}))
	const want = `0.500 app-c1 up
0.900 n2 lost peer=n1
1.000 reckon injected leader: killed n1
1.100 n2 lost peer=n1 (2 times)
1.150 app-c1 \x1b[2J
2.200 n2 lost peer=n1
2.200 n2 panic: n1
3.000 app-c1 last
4.000 n3 skewed
`
	if got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestAnApplicationsLinesFoldOnlyIfEqual(t *testing.T) {
	for _, c := range []struct {
		source, field, values string
		lines                 int
	}{
		{"app-c1", "role", "leader follower", 2},
		{"app-c1", "role", "leader leader leader", 1},
		{"app-c1", "role", "leader follower leader leader", 3},
		{"web-c2", "took", "1ms 2ms", 2},
		{"web-c2", "start", "a b", 2},
		{"n1", "took", "1ms 2ms", 1},
		{"n1", "error", "a b a", 2},
	} {
		log := ""
		for i, value := range strings.Fields(c.values) {
			log += entry(10+i, "state", fmt.Sprintf(",%q:%q", c.field, value))
		}
		got := printed(open(t, false, map[string]string{c.source + ".log": log}))
		if strings.Count(got, "state "+c.field) != c.lines {
			t.Errorf("%v:\n%s", c, got)
		}
	}
}

func TestLeadersComeFromEventsIfNodesHaveNoLogs(t *testing.T) {
	for file, shown := range map[string]bool{"c1.log": true, "n1.log": false} {
		logs := open(t, false, map[string]string{file: ""})
		logs.events = append(logs.events,
			history.NewLeaderless().When(3100*time.Millisecond), history.NewLeads("n2", 3).When(4*time.Second))
		const want = "1.100 reckon no leader\n2.000 reckon n2 is leader at term 3\n"
		if got := printed(logs); strings.HasSuffix(got, want) != shown {
			t.Errorf("with %s:\n%s", file, got)
		}
	}
}

func TestRedactionHidesKeys(t *testing.T) {
	files := map[string]string{"n1.log": entry(10, "slow", `,"took":"2s","request":"key:secret"`) +
		entry(20, "failed", `,"error":"secret"`) + entry(30, "put secret", `,"logger":"bbolt"`) + "panic: secret\n"}
	if got := printed(open(t, false, files)); strings.Count(got, "secret") != 4 {
		t.Errorf("without redaction:\n%s", got)
	}
	got := printed(open(t, true, files))
	assert.NotContains(t, got, "secret")
	assert.Contains(t, got, "slow took=2s")
}

func TestOnlyAnOutageWithOneElectionIsSplit(t *testing.T) {
	logs := open(t, false, map[string]string{
		"n2.log": entry(2350, "n2 became pre-candidate at term 2", "") + entry(2470, "n2 became leader at term 3", ""),
		"n3.log": entry(4000, "n3 became candidate at term 4", "") + entry(4100, "n3 became leader at term 4", ""),
	})
	one := Downtime{Scope: OfAll, From: 1, Length: 1710}
	want := []Election{{Leader: "n2", Elected: 2.47, Detection: 1350, Voting: 120, CatchUp: 240}}
	if got := logs.Elections([]Downtime{one, one}, [][2]float64{{5, 6}}); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if got := logs.Elections([]Downtime{one}, [][2]float64{{1.1, 2}}); got != nil {
		t.Errorf("without a majority: got %v, want none", got)
	}
	for name, change := range map[string]func(*Downtime){
		"no election":   func(d *Downtime) { d.Length = 1400 },
		"two elections": func(d *Downtime) { d.Length = 4000 },
		"unfinished":    func(d *Downtime) { d.Lasted = true },
		"one node":      func(d *Downtime) { d.Scope = OfMember },
	} {
		d := one
		change(&d)
		if got := logs.Elections([]Downtime{d}, nil); got != nil {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestFailoverOfPinnedClients(t *testing.T) {
	logs := open(t, false, map[string]string{
		"n2.log": entry(2350, "n2 became pre-candidate at term 2", "") + entry(2470, "n2 became leader at term 3", ""),
	})
	var s Summary
	s.Injections = []Injection{{Acted: new(1.0), Healed: new(5.0), Action: &Action{Hosts: []string{"n1"}}}}
	s.Findings.Outages = []Downtime{{Scope: OfAll, From: 1, Length: 4500}}
	s.Outages.Members = []Part{
		{Name: "n1", Unable: [][2]float64{{1, 5.3}}}, {Name: "n3", Unable: [][2]float64{{1, 2.5}}},
	}
	caughtUp := Election{Leader: "n2", Elected: 2.47, Detection: 1350, Voting: 120, CatchUp: 3030}
	waited := caughtUp
	waited.Awaited = "n1"
	waited.Wait = 2830
	waited.CatchUp = 200
	for through, want := range map[string]Election{"n1": waited, "n3": caughtUp, "": caughtUp} {
		s.Unavailability.Outages = []Outage{{At: [2]float64{1, 5.5}, Through: through}}
		got := logs.Failovers(s, nil)
		if assert.Len(t, got, 1, "through %q", through) {
			assert.Equal(t, want, got[0], "through %q", through)
		}
	}
	gap := &Downtime{Scope: OfAll, From: 2.1, Length: 400}
	want := Election{Leader: "n2", Elected: 2.47, Detection: 250, Voting: 120, CatchUp: 30}
	got := logs.Failovers(Summary{}, gap)
	if assert.Len(t, got, 1, "without an outage") {
		assert.Equal(t, want, got[0], "without an outage")
	}
}

func FuzzLines(f *testing.F) {
	f.Add(entry(5, "a\nb", `,"x":[1]`)+"\xff\n{", "0 9\n4 3\n")
	f.Fuzz(func(t *testing.T, log, times string) {
		logs := open(t, false, map[string]string{"n1.log": log, "n2.log": log, "n2.times": times})
		last := LogBeginning
		for line := range FoldLogs(logs.Lines(LogBeginning, LogEnd)) {
			require.GreaterOrEqual(t, line.At, last, "after %v", last)
			require.False(t, strings.ContainsFunc(line.Level+line.Text(80), unicode.IsControl),
				"after %v: %+v", last, line)
			last = line.At
		}
	})
}

// The outage begins at 1 s, and n2 campaigns at 2.35 s.
func TestDetectionBeforeTheFault(t *testing.T) {
	logs := open(t, false, map[string]string{
		"n2.log": entry(2350, "n2 became pre-candidate at term 2", "") + entry(2470, "n2 became leader at term 3", ""),
	})
	kill := func(acted, healed float64) Injection {
		return Injection{TookLeader: true, Acted: &acted, InEffect: &acted, Healed: &healed}
	}
	ofFollower := kill(1.5, 5)
	ofFollower.TookLeader = false
	for name, tc := range map[string]struct {
		injections []Injection
		want       float64
	}{
		"no fault":               {nil, 0},
		"a kill within it":       {[]Injection{kill(1.5, 5)}, 500},
		"a kill before it":       {[]Injection{kill(0.9, 5)}, 0},
		"after the campaign":     {[]Injection{kill(2.4, 5)}, 0},
		"a follower's kill":      {[]Injection{ofFollower}, 0},
		"a second cut":           {[]Injection{kill(0.9, 1.2), kill(1.5, 5)}, 0},
		"one was healed earlier": {[]Injection{kill(0.2, 0.5), kill(1.5, 5)}, 500},
		"one was not injected":   {[]Injection{{TookLeader: true}, kill(1.5, 5)}, 500},
	} {
		s := Summary{Injections: tc.injections}
		s.Findings.Outages = []Downtime{{Scope: OfAll, From: 1, Length: 2000}}
		got := logs.Failovers(s, nil)
		if assert.Len(t, got, 1, "%s: want %v ms of a detection of 1,350 ms before the fault", name, tc.want) {
			assert.Equal(t, tc.want, got[0].BeforeFault,
				"%s: want %v ms of a detection of 1,350 ms before the fault", name, tc.want)
			assert.Equal(t, 1350.0, got[0].Detection,
				"%s: want %v ms of a detection of 1,350 ms before the fault", name, tc.want)
		}
	}
}
