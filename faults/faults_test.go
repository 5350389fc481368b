package faults_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/lib/seed"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// A trial is a comma list of faults on a cluster that takes notes.
type trial struct {
	args    string
	flags   plan.Flags
	setting reckon.Setting
	cluster *cluster
	later   string // who leads after the first injection; "" still the same
}

// TestTranscripts plays every fault on a cluster that takes notes, and injects and heals in the order
// of their times. --seed is 1 and the load lasts 30 s unless said otherwise.
//
// Example:
//
//	strikes leader nodes=3 leader=n2
//	strikes leader,lossy nodes=5 leader=n2 dead=(n3) busy=(n5) later=n1 fails=(hold-n2,cut)
//	strikes pause nodes=3 leader=n2 target=follower at=5 for=10 duration=60 timeout=2 latency=0 --cut=reset
//	strikes lose-region nodes=3 leader=n2 regions=(eu,eu,us)
//	strikes rotate-ca nodes=3 leader=n2 has=(tls)
func TestTranscripts(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		if strings.HasSuffix(path, ".yaml") {
			return
		}
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			x := newTrial(t, d)
			switch d.Cmd {
			case "strikes":
				return x.play(t.Context())
			case "timeline":
				x.args, x.flags = "timeline", plan.Flags{"faults": {file(t, d.Input)}}
				return x.play(t.Context())
			}
			d.Fatalf(t, "unknown command %s", d.Cmd)
			return ""
		})
	})
}

func newTrial(t *testing.T, d *datadriven.TestData) *trial {
	t.Helper()
	c := &cluster{dead: map[string]int{}, paused: map[string]int{}}
	x := &trial{cluster: c, flags: plan.Flags{}}
	var nodes int
	seconds := map[string]float64{"duration": 30, "timeout": 1, "latency": 0.02, "at": -1, "for": -1}
	s := &x.setting
	s.Seed = 1
	for i, a := range d.CmdArgs {
		switch {
		case i == 0 && d.Cmd == "strikes":
			x.args = a.Key
		case strings.HasPrefix(a.Key, "--"):
			x.flags[strings.TrimPrefix(a.Key, "--")] = a.Vals
		case a.Key == "nodes":
			d.ScanArgs(t, "nodes", &nodes)
		case a.Key == "seed":
			d.ScanArgs(t, "seed", &s.Seed)
		case a.Key == "leader":
			c.leader = a.Vals[0]
		case a.Key == "pinned":
			s.PinnedNode = a.Vals[0]
		case a.Key == "later":
			x.later = a.Vals[0]
		case a.Key == "target":
			s.Target = strings.Join(a.Vals, ",")
		case a.Key == "regions": // of the nodes; clients are in that of n1
			s.Regions = map[string]string{"c1": a.Vals[0]}
			for i, r := range a.Vals {
				s.Regions[fmt.Sprintf("n%d", i+1)] = r
			}
		case a.Key == "dead":
			for _, n := range a.Vals {
				c.dead[n]++
			}
		case a.Key == "has":
			for _, feature := range a.Vals {
				features[feature](s)
			}
		case a.Key == "busy":
			c.busy = a.Vals
		case a.Key == "fails":
			for _, v := range a.Vals {
				c.fails = append(c.fails, strings.ReplaceAll(v, "-", " "))
			}
		default:
			if _, ok := seconds[a.Key]; !ok {
				d.Fatalf(t, "unknown argument %s", a.Key)
			}
			x, err := strconv.ParseFloat(a.Vals[0], 64)
			if err != nil {
				d.Fatalf(t, "%s: %v", a.Key, err)
			}
			seconds[a.Key] = x
		}
	}
	span := func(key string) time.Duration { return time.Duration(seconds[key] * float64(time.Second)) }
	s.Duration, s.ElectionTimeout, s.OpTimeout = span("duration"), span("timeout"), 5*time.Second
	if seconds["at"] >= 0 {
		at := span("at")
		s.FaultAt = &at
	}
	if seconds["for"] >= 0 {
		length := span("for")
		s.FaultFor = &length
	}
	base := setting(nodes, s.Duration)
	s.Nodes = base.Nodes
	s.Clients = base.Clients
	s.Links = base.Links
	s.HasWorkers = base.HasWorkers
	s.MovesLeader = base.MovesLeader
	s.Administered = base.Administered
	s.Rate = base.Rate
	if seconds["latency"] == 0 {
		s.Links = link.Matrix{}
	}
	c.names = s.Nodes
	c.links = s.Links
	return x
}

// list asks the faults what they need, and lists their injections: what a plan does.
func (t *trial) list() (all []reckon.Strike, err error) {
	for arg := range strings.SplitSeq(t.args, ",") {
		w, err := reckon.Faults.Lookup(arg)
		if err != nil {
			return nil, err
		}
		fs := pflag.NewFlagSet(arg, pflag.ContinueOnError)
		f := w.New(fs)
		for name, values := range t.flags {
			if fs.Lookup(name) == nil {
				continue
			}
			if err := fs.Set(name, strings.Join(values, ",")); err != nil {
				if invalid, ok := errors.AsType[*pflag.InvalidValueError](err); ok {
					err = invalid.Unwrap()
				}
				return nil, fmt.Errorf("--%s: %w", name, err)
			}
		}
		t.setting.Simulated = onlySimulated(f)
		if n, ok := f.(reckon.Validator); ok {
			if err := n.Validate(t.setting); err != nil {
				return nil, fmt.Errorf("%s: %w", arg, err)
			}
		}
		for _, s := range f.Strikes(t.setting, seed.Stream(t.setting.Seed, "fault "+arg)) {
			s.Word = cmp.Or(s.Word, arg)
			all = append(all, s)
		}
	}
	return all, nil
}

func onlySimulated(f reckon.Fault) bool { return reckon.FaultInfoOf(f).Only == reckon.SimulatedOnly }

// moment is one end of an injection.
type moment struct {
	at        time.Duration
	injection int
	heal      bool
}

// play lists the injections and carries them out in the order of their times.
func (t *trial) play(ctx context.Context) string {
	all, err := t.list()
	if err != nil {
		return err.Error()
	}
	if len(all) == 0 {
		return "nothing\n"
	}
	var b strings.Builder
	var moments []moment
	for i, s := range all {
		line := ""
		if s.Line != "" {
			line = ", line " + strings.TrimSpace(s.Line)
		}
		fmt.Fprintf(&b, "[%v, %v) %s: %s%s\n", s.From.Round(time.Millisecond), s.To.Round(time.Millisecond), s.Word, s.Name, line)
		moments = append(moments, moment{s.From, i, false}, moment{s.To, i, true})
	}
	slices.SortStableFunc(moments, func(a, b moment) int {
		return cmp.Or(cmp.Compare(a.at, b.at), -cmp.Compare(rank(a.heal), rank(b.heal)))
	})
	heals := make([]func(context.Context) error, len(all))
	instant := time.Duration(-1)
	for _, m := range moments {
		if !m.heal && m.at != instant {
			instant = m.at
			t.cluster.freeze()
		}
		t.cluster.notes = nil
		var said string
		if m.heal {
			if heals[m.injection] == nil {
				continue
			}
			said = "healed"
			if err := heals[m.injection](ctx); err != nil {
				said = "heal: " + strings.ReplaceAll(err.Error(), "\n", "; ")
			}
		} else {
			in, err := all[m.injection].Inject(ctx, t.cluster)
			heals[m.injection] = in.Heal
			said = in.Detail
			if err != nil {
				said = "missed: " + err.Error()
				heals[m.injection] = nil
			} else {
				t.cluster.leader = cmp.Or(t.later, t.cluster.leader)
			}
		}
		fmt.Fprintf(&b, "%-6v %s\n", m.at.Round(time.Millisecond), said)
		for _, n := range t.cluster.notes {
			fmt.Fprintf(&b, "       | %s\n", n)
		}
	}
	return b.String()
}

func rank(heal bool) int {
	if heal {
		return 1
	}
	return 0
}

// file writes the text to a file and returns its name.
func file(t *testing.T, text string) string {
	path := t.TempDir() + "/faults.yaml"
	require.NoError(t, os.WriteFile(path, []byte(text), 0o666))
	return path
}

// What a plan writes down of the example that comes with reckon is no file, and makes the same
// injections.
func TestExampleTimeline(t *testing.T) {
	w, err := reckon.Faults.Lookup("timeline")
	require.NoError(t, err)
	plan := func(value string) (written, injections string) {
		x := &trial{args: "timeline", flags: plan.Flags{"faults": {value}}, setting: setting(5, time.Minute), cluster: &cluster{}}
		all, err := x.list()
		require.NoError(t, err)
		for _, s := range all {
			injections += fmt.Sprintf("%v %v %s %s %s\n", s.From, s.To, s.Word, s.Name, s.Line)
		}
		fs := pflag.NewFlagSet("timeline", pflag.ContinueOnError)
		w.New(fs)
		require.NoError(t, fs.Set("faults", value))
		return fs.Lookup("faults").Value.String(), injections
	}
	written, injections := plan(testenv.Path("examples/timeline.yaml"))
	again, same := plan(written)
	assert.Equal(t, written, again,
		"%s\nwrites itself down as\n%s\nand does\n%s\nnot\n%s", written, again, same, injections)
	assert.Equal(t, injections, same,
		"%s\nwrites itself down as\n%s\nand does\n%s\nnot\n%s", written, again, same, injections)
	if n := strings.Count(injections, "\n"); n != 12 {
		t.Errorf("%d injections:\n%s", n, injections)
	}
}

// gripper is a cluster that holds several nodes at once.
type gripper struct {
	*cluster
	held [][]reckon.Node
}

func (g *gripper) HoldAll(_ context.Context, nodes []reckon.Node, _ reckon.State) (func(context.Context) error, error) {
	g.held = append(g.held, nodes)
	return func(context.Context) error { g.held = nil; return nil }, nil
}

// Faults that hold several nodes do so at once where the cluster can.
func TestNodesAreHeldAtOnce(t *testing.T) {
	for name, want := range map[string]int{"restart-all": 5, "kill-n": 4, "leader": 3, "pause": 3} {
		x := &trial{args: name, flags: plan.Flags{"kill-n": {"4"}}, setting: setting(5, time.Minute)}
		if want == 3 {
			x.setting.Target = "majority"
		}
		all, err := x.list()
		require.NoError(t, err)
		g := &gripper{cluster: &cluster{names: x.setting.Nodes}}
		in, err := all[0].Inject(t.Context(), g)
		if !assert.NoError(t, err, name) || !assert.Len(t, g.held, 1, name) || !assert.Len(t, g.held[0], want, name) {
			continue
		}
		err = in.Heal(t.Context())
		if assert.NoError(t, err, "%s does not let go", name) {
			assert.Empty(t, g.held, "%s does not let go", name)
		}
	}
}

// A fault that ignored its target would hit a node that the timeline did not mean.
func TestEveryFaultValidatesItsTarget(t *testing.T) {
	for _, w := range reckon.Faults.All() {
		for _, target := range []string{"nobody", "n9", "n1,n9", "n1,n1", "n1,", "leader,n1"} {
			s := setting(5, time.Minute)
			s.Target = target
			n, ok := w.New(pflag.NewFlagSet(w.Name, pflag.ContinueOnError)).(reckon.Validator)
			if assert.True(t, ok, "%s takes the target %s", w.Name, target) {
				assert.Error(t, n.Validate(s), "%s takes the target %s", w.Name, target)
			}
		}
	}
}

// setting returns one of so many nodes and one client, all 20 ms apart.
// apart returns the setting with a region for each node, as the topology wan has.
func apart(s reckon.Setting) reckon.Setting {
	s.Regions = map[string]string{}
	for i, n := range s.Nodes {
		s.Regions[n] = fmt.Sprintf("data centre %d", i+1)
	}
	return s
}

func setting(nodes int, duration time.Duration) reckon.Setting {
	s := reckon.Setting{Seed: 1, Duration: duration, ElectionTimeout: time.Second, OpTimeout: 5 * time.Second, Clients: []string{"c1"}, Links: link.Matrix{}, HasWorkers: true, MovesLeader: true, Administered: true}
	s.Rate = 100
	for i := range nodes {
		s.Nodes = append(s.Nodes, fmt.Sprintf("n%d", i+1))
	}
	hosts := slices.Concat(s.Nodes, s.Clients)
	for p := range link.Cut(hosts, hosts) {
		s.Links[p] = link.Shape{Delay: 20 * time.Millisecond}
	}
	return s
}
