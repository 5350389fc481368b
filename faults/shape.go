package faults

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/link"
)

// shape and cut affect links that the user chooses, like netem, pumba and chaos-mesh.
func init() {
	reckon.Faults.Register(reckon.Word[reckon.Fault]{
		Name: "shape",
		Doc: "the links between chosen hosts get more latency, more loss or other impairments. With " +
			"--fault-mtu, large packets vanish",
		Source: "netem, pumba, chaos-mesh",
		New: func(fs *pflag.FlagSet) reckon.Fault {
			f := &customLinkFault{}
			f.bind(fs)
			f.impairments.bind(fs)
			fs.Var(&f.trace, "fault-trace", "impairments that vary over time: a CSV file with columns such as time, latency, loss and rate, or a Mahimahi trace")
			return f
		},
	})
	reckon.Faults.Register(reckon.Word[reckon.Fault]{
		Name:   "cut",
		Doc:    "the links between chosen hosts are cut, as the flags say",
		Source: "chaos-mesh (partition)",
		New: func(fs *pflag.FlagSet) reckon.Fault {
			f := &customLinkFault{cuts: true}
			f.bind(fs)
			reckon.CutModeVar(fs, &f.mode)
			return f
		},
	})
}

// customLinkFault cuts or impairs the links between the hosts that its flags name.
type customLinkFault struct {
	between, from, to []string
	both              bool // from and to are two sides
	cuts              bool
	mode              reckon.CutMode
	impairments       impairments
	trace             linkTrace
}

func (f *customLinkFault) bind(fs *pflag.FlagSet) {
	fs.Var((*hostList)(&f.between), "fault-between",
		"affect the links between these hosts, both ways. List hosts, regions or roles with commas. "+
			"The roles are leader, follower, followers, minority, nodes, clients and others. "+
			"A single name, such as nodes, means the links within that group")
	fs.Var((*hostList)(&f.from), "fault-from", "affect only packets from these hosts, named as in --fault-between")
	fs.Var((*hostList)(&f.to), "fault-to", "affect only packets to these hosts, named as in --fault-between")
	fs.BoolVar(&f.both, "fault-both-ways", false, "also affect packets from --fault-to to --fault-from")
}

// hostList is the value of a comma list.
type hostList []string

func (l *hostList) Type() string   { return "HOSTS" }
func (l *hostList) String() string { return strings.Join(*l, ",") }

func (l *hostList) Set(s string) error {
	*l = nil
	for name := range strings.SplitSeq(s, ",") {
		name = strings.TrimSpace(name)
		if name == "" || slices.Contains(*l, name) {
			return fmt.Errorf("want names, each once, such as n1,n3")
		}
		*l = append(*l, name)
	}
	return nil
}

// Names that stand for several hosts.
const (
	roleMinority = "minority" // the largest minority, of random live nodes
	allNodes     = "nodes"
	allClients   = "clients"
	allOthers    = "others"
)

func (f *customLinkFault) Validate(s reckon.Setting) error {
	groups := []string{roleLeader, roleFollower, roleFollowers, roleMinority, allNodes, allClients, allOthers}
	known := slices.Concat(groups, sortedHosts(s.Nodes), sortedHosts(s.Clients))
	for _, region := range s.Regions {
		if !slices.Contains(known, region) {
			known = append(known, region)
		}
	}
	slices.Sort(known[len(groups)+len(s.Nodes)+len(s.Clients):])
	for _, name := range slices.Concat(f.between, f.from, f.to) {
		if !slices.Contains(known, name) {
			return flags.Suggest("host", name, known)
		}
		if slices.Contains(groups, name) && slices.Contains(slices.Collect(maps.Values(s.Regions)), name) && !s.Recorded {
			return fmt.Errorf("%s is a region here, and also names other hosts; rename the region", name)
		}
		if least := map[string]int{roleFollower: 2, roleFollowers: 2, roleMinority: 3}[name]; len(s.Nodes) < least && !s.Recorded {
			return fmt.Errorf("%s: there is none of %d nodes; want at least %d", name, len(s.Nodes), least)
		}
	}
	switch ends := len(f.from) + len(f.to); {
	case len(f.between) == 0 && ends == 0:
		return errors.New("between which hosts? want --fault-between n1,n3, or --fault-from and --fault-to")
	case len(f.between) > 0 && ends > 0:
		return errors.New("--fault-between is both ways: leave --fault-from and --fault-to out")
	case f.both && ends == 0:
		return errors.New("--fault-both-ways: --fault-between is so already; want --fault-from, --fault-to or both")
	case len(f.between) == 1 && !isMultiHost(s, f.between[0]):
		return fmt.Errorf("--fault-between %s: want at least two, such as %s,%s", f.between[0], f.between[0], allOthers)
	case f.impairments.given && len(f.trace.rows) > 0:
		return errors.New("--fault-trace says what the links do: leave out --fault-latency, --fault-loss and the like")
	case hasTooManySpans(s, &f.trace):
		from, to := middleThird(s)
		return fmt.Errorf("--fault-trace: it changes more than %d times in the %v of the fault: want fewer rows, or a shorter --fault-for", maxTraceSpans, to-from)
	case !f.cuts && !f.impairments.given && len(f.trace.rows) == 0:
		return errors.New("what is to change? want one of --fault-latency, --fault-loss, --fault-rate, " +
			"--fault-jitter, --fault-duplicate, --fault-reorder, --fault-corrupt, --fault-burst, --fault-mtu, " +
			"or a netem line in --fault-netem; --netem describes the links throughout the run")
	}
	errs := []error{noTarget.check(s), noLinkDown(f.mode)}
	if !f.cuts {
		paths := f.candidatePaths(s)
		errs = append(errs, f.impairments.validate(s, paths), checkAddable(s, paths, f.trace.shapes()...))
	}
	return firstError(errs)
}

// candidatePaths returns the paths that the fault may affect, whichever node leads.
func (f *customLinkFault) candidatePaths(s reckon.Setting) []link.Path {
	anyNode := func(names []string) []string {
		names = slices.Clone(names)
		for i, name := range names {
			if slices.Contains([]string{roleLeader, roleFollower, roleFollowers, roleMinority}, name) {
				names[i] = allNodes
			}
		}
		return names
	}
	named := &customLinkFault{between: anyNode(f.between), from: anyNode(f.from), to: anyNode(f.to), both: f.both}
	paths, _ := named.paths(context.Background(), &resolver{target: target{setting: s}}) // an error means that there are none
	return paths
}

// isMultiHost reports whether the name is a region, "nodes" or "clients", and stands for more than one host.
func isMultiHost(s reckon.Setting, name string) bool {
	in := 0
	for _, region := range s.Regions {
		if region == name {
			in++
		}
	}
	return in > 1 || (name == allNodes && len(s.Nodes) > 1) || (name == allClients && len(s.Clients) > 1)
}

// hasTooManySpans reports whether the trace has more than maxTraceSpans spans within the fault's window.
func hasTooManySpans(s reckon.Setting, t *linkTrace) bool {
	from, to := middleThird(s)
	return len(t.spansWithin(from, to)) > maxTraceSpans
}

func (f *customLinkFault) Notes() []string { return f.impairments.notes() }

func (f *customLinkFault) Requires() []reckon.Requirement { return cutRequirements(f.mode) }

// Trial returns test settings that affect the link between the leader and a follower.
func (f *customLinkFault) Trial() reckon.Trial {
	t := reckon.Trial{Flags: map[string][]string{"fault-between": {"leader,follower"}}}
	if !f.cuts {
		t.Flags["fault-latency"] = []string{"50ms"}
	}
	return t
}

func (f *customLinkFault) Strikes(s reckon.Setting, rng *rand.Rand) []reckon.Strike {
	from, to := middleThird(s)
	k := drawTarget(s, roleLeader, rng)
	shape, _ := f.impairments.shape(link.Shape{Cut: true}) // has been validated
	spans := []traceSpan{{from, to, shape}}
	if len(f.trace.rows) > 0 {
		spans = f.trace.spansWithin(from, to)
	}
	var all []reckon.Strike
	for _, x := range spans {
		does := "cut the links " + f.describeLinks(nil)
		if !f.cuts && !x.shape.Cut {
			does = fmt.Sprintf("add to the links %s: %v", f.describeLinks(nil), x.shape)
		}
		all = append(all, reckon.Strike{From: x.from, To: x.to, Name: does, Inject: func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
			g := k.on(c)
			paths, err := f.paths(ctx, g)
			if err != nil {
				return reckon.Injection{}, err
			}
			if f.cuts || x.shape.Cut {
				return inject(ctx, "cut the links "+f.describeLinks(g), cut(c, paths, f.mode))
			}
			m := link.Matrix{}
			for _, p := range paths {
				m[p] = x.shape
			}
			return inject(ctx, fmt.Sprintf("added to the links %s: %v", f.describeLinks(g), x.shape), degrade(c, m))
		}})
	}
	return all
}

// describeLinks returns a readable description of the affected links. If g is not nil, roles are replaced by the nodes
// that they stand for.
func (f *customLinkFault) describeLinks(g *resolver) string {
	words := map[string]string{roleLeader: describeRole(roleLeader), roleFollower: describeRole(roleFollower), roleFollowers: "the followers", roleMinority: "a random minority", allNodes: "the nodes", allClients: "the clients", allOthers: "all others"}
	if g != nil {
		ctx := context.Background() // they have been looked up, so nothing waits
		for _, role := range []string{roleLeader, roleFollower, roleFollowers, roleMinority} {
			if slices.Contains(slices.Concat(f.between, f.from, f.to), role) {
				if h, err := g.hosts(ctx, role, nil); err == nil {
					words[role] = joinNames(sortedHosts(h))
				}
			}
		}
	}
	part := func(word string, names []string) string {
		if len(names) == 0 {
			return ""
		}
		var all []string
		for _, n := range names {
			all = append(all, cmp.Or(words[n], n))
		}
		return word + joinNames(all)
	}
	if len(f.between) == 1 {
		return "among " + cmp.Or(words[f.between[0]], f.between[0])
	}
	where := strings.TrimSpace(part("between ", f.between) + part("from ", f.from) + part(" to ", f.to))
	if f.both {
		where += " and back"
	}
	return where
}

// paths returns the paths between the hosts that the names stand for now.
func (f *customLinkFault) paths(ctx context.Context, g *resolver) ([]link.Path, error) {
	named := slices.Concat(f.between, f.from, f.to)
	var groups [][]string
	for _, name := range named {
		hosts, err := g.hosts(ctx, name, named)
		if err != nil {
			return nil, err
		}
		groups = append(groups, hosts)
	}
	m := link.Matrix{}
	if len(f.between) == 1 { // the links among them
		for _, a := range groups[0] {
			groups = append(groups, []string{a})
		}
		groups = groups[1:]
	}
	if len(f.between) > 0 {
		for i, a := range groups {
			for _, b := range groups[i+1:] {
				for p, s := range link.Cut(a, b) {
					m[p] = s
				}
			}
		}
	} else {
		senders, receivers := slices.Concat(groups[:len(f.from)]...), slices.Concat(groups[len(f.from):]...)
		rest := func(of []string) []string {
			return slices.DeleteFunc(allHosts(g.setting), func(h string) bool { return slices.Contains(of, h) })
		}
		if len(f.from) == 0 {
			senders = rest(receivers)
		}
		if len(f.to) == 0 {
			receivers = rest(senders)
		}
		for _, a := range senders {
			for _, b := range receivers {
				if a == b {
					continue
				}
				there := link.Path{From: a, To: b}
				m[there] = link.Shape{Cut: true}
				if f.both {
					m[there.Back()] = link.Shape{Cut: true}
				}
			}
		}
	}
	if len(m) == 0 {
		return nil, errors.New("there is no link between " + joinNames(named))
	}
	return m.Paths(), nil
}

// hosts returns the hosts that the name stands for; named are all the names of the fault.
func (g *resolver) hosts(ctx context.Context, name string, named []string) ([]string, error) {
	switch name {
	case roleLeader:
		n, err := g.liveLeader(ctx)
		if err != nil {
			return nil, err
		}
		return []string{n.Name()}, nil
	case roleFollower:
		n, err := g.followers(ctx, 1)
		if err != nil {
			return nil, err
		}
		return nodeNames(n[:1]), nil
	case roleFollowers:
		n, err := g.followers(ctx, 1)
		return nodeNames(n), err
	case roleMinority:
		found, err := g.pickLive((len(g.setting.Nodes) - 1) / 2)
		return nodeNames(found), err
	case allNodes:
		return slices.Clone(g.setting.Nodes), nil
	case allClients:
		return slices.Clone(g.setting.Clients), nil
	case allOthers:
		all := allHosts(g.setting)
		for _, n := range named {
			if n == allOthers {
				continue
			}
			taken, err := g.hosts(ctx, n, nil)
			if err != nil {
				return nil, err
			}
			all = slices.DeleteFunc(all, func(h string) bool { return slices.Contains(taken, h) })
		}
		return all, nil
	}
	var in []string
	for _, h := range allHosts(g.setting) {
		if h == name || g.setting.Regions[h] == name {
			in = append(in, h)
		}
	}
	return in, nil
}
