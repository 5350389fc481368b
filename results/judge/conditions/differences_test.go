package conditions

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

// A record is what a test says about a run. It begins as root's run of today's release, on a star.
type record struct {
	results.PlanFile
	results.Setup `json:"-"` // both have some keys
	target        string
	tookLeader    bool
}

// edits change a record. A run is written as their names, and as NAME=VALUE for a given flag.
var edits = map[string]func(*record){
	"lossy": func(r *record) { r.LossOrRateLimit = true },
	"block": func(r *record) { r.Disk = "block" },
	"netem": func(r *record) { r.Backend = "netem" },
	"user": func(r *record) {
		r.Machine["user"] = "an ordinary user"
		r.Machine["tcp_send_buffer"] = "131072"
	},
	"raised": func(r *record) { r.Machine["tcp_send_buffer_with_netem"] = "67108864" },
	"large":  func(r *record) { r.PeakInFlight = 65537 },
	"half":   func(r *record) { r.PeakInFlight = 65536 },
	"five":   func(r *record) { r.Nodes = 5 },
	"pause":  func(r *record) { r.Args.Fault = "pause" },
	"flaky":  func(r *record) { r.Args.Fault = "flaky-link" },
	"ring":   func(r *record) { r.Args.Fault = "ring" },
	"pinned": func(r *record) { r.NodesDiffer = true },
	"equal":  func(r *record) { r.NodesDiffer = false },
	"wan": func(r *record) {
		r.NodesDiffer = true
		r.Regions = &map[string]string{"n1": "paris", "n2": "tokyo", "n3": "ohio", "n4": "paris"}
	},
	"kill":     func(r *record) { r.Args.Fault = "kill-n" },
	"in-block": func(r *record) { r.Block = "1.1" },
	"uses-n3":  func(r *record) { r.PinnedNodes = &[]string{"n3"} },
	"no-hit":   func(r *record) { r.target = "" },
	"n2":       func(r *record) { r.Setup.FirstLeader = "n2" },
	"n3":       func(r *record) { r.Setup.FirstLeader = "n3" },
	"n4":       func(r *record) { r.Setup.FirstLeader = "n4" },
	"took":     func(r *record) { r.tookLeader = true },
	"hit-n3":   func(r *record) { r.target = "n3" },
	"external": func(r *record) {
		r.Backend = ""
		r.Disk = ""
	},
	"simulated": func(r *record) {
		r.Backend = results.Simulated
		r.Disk = ""
		r.Versions = map[string]string{"simulator": "3"}
	},
	"2df476fc": func(r *record) {
		r.PlanFile.FirstLeader = ""
		r.Versions = map[string]string{"simulator": "2"}
	},
	"0bbb9f19": func(r *record) {
		r.PlanFile.FirstLeader = ""
		r.NodesDiffer = false
		r.Regions = nil
		r.Versions = map[string]string{"simulator": "1"}
		delete(r.PlanFile.Flags, "congestion-control")
		delete(r.Machine, "tcp_send_buffer")
	},
}

// rowOf returns the runs of a text such as "wan n2, wan n3".
func rowOf(text string) (row []Conditions) {
	for run := range strings.SplitSeq(text, ",") {
		r := record{Setup: results.Setup{Nodes: 3, Disk: "dir", FirstLeader: "n1"}, target: "n2",
			PlanFile: results.PlanFile{
				Backend: "userspace", FirstLeader: "n1", Flags: plan.Flags{"congestion-control": {"cubic"}},
				Machine: map[string]string{"user": "root", "tcp_send_buffer": "67108864", "congestion_control": "bbr"},
			}}
		for edit := range strings.FieldsSeq(run) {
			if name, value, isFlag := strings.Cut(edit, "="); isFlag {
				r.PlanFile.Flags[name] = []string{strings.ReplaceAll(value, ";", ",")}
				r.Given = append(r.Given, name)
			} else {
				edits[edit](&r)
			}
		}
		injections := []results.Injection{
			{Prepares: true, InEffect: new(1.0), Impaired: []string{"n4"}},
			{
				Fault: r.Args.Fault, Entry: 2, InEffect: new(2.0), TookLeader: r.tookLeader,
				Action: &results.Action{Hosts: strings.Fields(r.target)},
			},
		}
		leaders := []results.Leadership{{At: 1, Node: "n5"}}
		if r.tookLeader {
			leaders[0].Node = r.target
		}
		row = append(row, OfRecord(r.PlanFile, &r.Setup, injections, leaders))
	}
	return row
}

func TestWarning(t *testing.T) {
	const closed = " arrival-process=closed"
	for _, tc := range []struct {
		study string // rows are separated by bars
		want  string // "" for no warning; $ is its end
	}{
		{" | ", ""},
		{" | block", "the kind of disk (block, dir), which can change the result; set --disk block"},
		{" | block disk=block", ""},
		{"external | block", ""},
		{"simulated | block", ""},

		{"simulated | simulated", ""},
		{"simulated, simulated 0bbb9f19", "the simulator's version (1, 3), which can change the result"},
		{"simulated lossy | simulated lossy 0bbb9f19", "in the simulator's version (1, 3), which"},
		{"simulated | simulated 2df476fc", "the simulator's version (2, 3)"},

		{"lossy | lossy 0bbb9f19", "the congestion control (bbr, cubic)"},
		{"lossy, lossy congestion-control=host", "set --congestion-control"},
		{" | 0bbb9f19", ""},
		{"lossy | lossy congestion-control=bbr", ""},

		{"large | user", "TCP's send buffer (128KiB, 64MiB), which can change the result; set --links netem"},
		{"large | user 0bbb9f19", "TCP's send buffer (128KiB, 64MiB)"},
		{"half | half user", ""},
		{"large | 0bbb9f19", ""},
		{"large | large user netem raised", ""},
		{"large | large user raised", "TCP's send buffer"},

		{closed + " | netem" + closed, "the fabric (netem, userspace)"},
		{closed + " | netem links=netem" + closed, ""},
		{" | netem", ""},

		{"wan | wan n2", "the first leader (paris, tokyo), which can change the result; set --leader"},
		{"wan, wan, wan n2 | wan, wan n2, wan n2", "the first leader"},
		{"wan, wan n2 | wan n2, wan | wan, wan n3", "the first leader (ohio, paris, tokyo)"},
		{"pinned | pinned n2", "the first leader (n1, n2)"},
		{"wan, wan n2 | wan n2, wan", ""},
		{"wan, wan n2 | wan, wan n2, wan n2", ""},
		{"wan, wan n2, wan n2 | wan, wan n2", ""},
		{"wan | wan n4", ""},
		{"wan leader=n1 | wan n2 leader=n2", ""},
		{"wan | wan five n2", "the first leader (paris, tokyo)"},
		{"wan | pinned n2", ""},
		{"wan equal | wan equal n2 hit-n3", ""},

		{", , took | , took, took", "(follower, leader), which can change the result; set --fault-target"},
		{"wan flaky | wan flaky took hit-n3", "(ohio, tokyo), which can change the result$"},
		{"wan | wan took hit-n3", "(ohio, tokyo), which can change the result; set --fault-target to a node$"},
		{", took | took, ", ""},
		{" | took pause", ""},
		{"fault-target=follower | took fault-target=leader", ""},

		{"wan | wan hit-n3", "fault's target (ohio, tokyo), which can change the result; set --fault-target"},
		{"wan ring | wan ring hit-n3", "the region of the fault's target (ohio, tokyo), which can change the result$"},
		{"wan 2df476fc | wan n2 2df476fc", "the first leader (paris, tokyo), which can change the result$"},
		{"wan, wan hit-n3 | wan hit-n3, wan", ""},
		{"wan | wan hit-n3 pause", ""},
		{"wan fault-target=n2 | wan hit-n3 fault-target=n3", ""},
		{"wan leader=n1 | wan n2 hit-n3 leader=n2", ""},
		{"pinned | pinned hit-n3", ""},
		{"uses-n3 | uses-n3 hit-n3", "whether the fault hit a pinned client's node (no, yes)"},
		{"uses-n3, uses-n3 hit-n3 | uses-n3 hit-n3, uses-n3", ""},
		{"uses-n3 | uses-n3 hit-n3 pause", ""},

		{"kill | kill wan took", "the role of the fault's target"},
		{"kill in-block | kill five took in-block", "the role of the fault's target"},
		{"kill took | kill kill-n=2", "the role of the fault's target"},
		{"kill | pause took fault-target=random", "the role of the fault's target"},
		{`kill | took faults=[{};{"target":"random"}]`, "the role of the fault's target"},
		{`kill | took faults=[{"target":"random"};{}]`, ""},
		{"kill in-block | kill took kill-n=2 in-block", ""},
		{"kill | kill took fault-target=leader", ""},
		{"kill | pause took", ""},

		{"wan | wan n2 block", "disk (block, dir) and the first leader (paris, tokyo), which can change the result; " +
			"set --disk block and --leader"},
	} {
		var rows [][]Conditions
		for row := range strings.SplitSeq(tc.study, "|") {
			rows = append(rows, rowOf(row))
		}
		got := Warning(true, rows)
		assert.Contains(t, got+"$", tc.want, "%q", tc.study)
		assert.Equal(t, tc.want == "", got == "", "%q", tc.study)
		got = Warning(false, rows)
		assert.NotContains(t, got, "leader", "%q", tc.study)
		assert.NotContains(t, got, "fault", "%q", tc.study)
		if want, _, _ := strings.Cut(Warning(true, rows), "; set"); Caveat(rows) != want {
			t.Errorf("%q: got the caveat %q, want %q", tc.study, Caveat(rows), want)
		}
	}
}

func TestRowsOfDifferentStudiesAreNotCompared(t *testing.T) {
	dirs := [][]Conditions{rowOf(""), nil, rowOf("")}
	blocks := [][]Conditions{rowOf("block"), rowOf("block")}
	if got := Warning(true, dirs, blocks); got != "" {
		t.Errorf("got %q, want no warning", got)
	}
}

func TestChanged(t *testing.T) {
	const leader = "the first leader has changed"
	for _, tc := range []struct{ earlier, current, want string }{
		{"0bbb9f19", "", ""},
		{"2df476fc", "block netem arrival-process=closed", ""},

		{"simulated 0bbb9f19", "simulated", "the simulator's version was 1 and is now 3"},
		{"simulated, simulated 2df476fc", "simulated", "the simulator's version was 2 and is now 3"},
		{"simulated 0bbb9f19", "simulated 0bbb9f19, simulated", "the simulator's version was 1 and is now 3"}, // resumed
		{"simulated", "simulated", ""},

		{"0bbb9f19", "lossy", "the congestion control was bbr and is now cubic"},
		{"lossy", "lossy congestion-control=reno", "the congestion control was cubic and is now reno"},

		{"user netem 2df476fc", "user netem raised large", "TCP's send buffer was 128KiB and is now 64MiB"},
		{"user netem 0bbb9f19", "user netem raised large", "TCP's send buffer was 128KiB and is now 64MiB"},
		{"user netem 2df476fc", "user netem raised", ""},
		{"user 2df476fc", "user raised large", ""},
		{"netem 0bbb9f19", "netem large", ""},

		{"0bbb9f19, 0bbb9f19", "wan, wan n2", leader},
		{"2df476fc pinned n3", "pinned n2", leader},
		{"0bbb9f19 n2, 0bbb9f19", "wan, wan n2", ""},
		{"0bbb9f19 leader=n1", "wan leader=n1", ""},
		{"0bbb9f19, 0bbb9f19", "n2, n3", ""},
		{"wan", "wan n2", ""},
		{"wan 2df476fc", "wan n2 2df476fc", ""},
		{"wan 2df476fc", "wan hit-n3", ""},
	} {
		if got := Changed(rowOf(tc.earlier), rowOf(tc.current)); got != tc.want {
			t.Errorf("%q, then %q: got %q, want %q", tc.earlier, tc.current, got, tc.want)
		}
	}
	if got := Changed(nil, rowOf("")) + Changed(rowOf(""), nil); got != "" {
		t.Errorf("without runs: got %q", got)
	}
}

func TestCircumstances(t *testing.T) {
	for _, tc := range []struct {
		earlier, current string
		wantSame         bool
	}{
		{"", "n3", true}, {"", "hit-n3", true}, {"", "took", false},
		{"wan", "wan n4", true}, {"wan", "wan n3", false}, {"wan", "wan hit-n3", false},
		{"pinned", "pinned n4", false},
		{"0bbb9f19 n4", "wan", true}, {"0bbb9f19 n3", "wan", false},
		{"wan no-hit", "wan took", true}, {"wan no-hit", "wan n3", false},
	} {
		if got := ChanceConditions(rowOf(tc.earlier), rowOf(tc.current)); (got[0][0] == got[1][0]) != tc.wantSame {
			t.Errorf("%+v: got %q", tc, got)
		}
	}
}
