package faults_test

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
)

// features change a setting, by name.
var features = map[string]func(*reckon.Setting){
	"app":      func(s *reckon.Setting) { s.HasApp = true },
	"traced":   func(s *reckon.Setting) { s.Traced = true },
	"service":  func(s *reckon.Setting) { s.Services = map[string][]string{"web": {"c1"}} },
	"trees":    func(s *reckon.Setting) { s.HasTrees = true },
	"recorded": func(s *reckon.Setting) { s.Recorded = true },
	"peer-tls": func(s *reckon.Setting) { s.Certified.Members = true },
	"tls": func(s *reckon.Setting) {
		s.Certified.Members = true
		s.Certified.Clients = true
	},
	"no-admin": func(s *reckon.Setting) {
		s.Administered = false
		s.MovesLeader = false
	},
	"workers":     func(s *reckon.Setting) { s.HasWorkers = true },
	"once":        func(s *reckon.Setting) { s.GeneratesOnce = true },
	"two-clients": func(s *reckon.Setting) { s.Clients = []string{"c1", "c2"} },
}

// parseLine returns the fault and the setting of a line such as "pause --nodes=5 --has=app --signal=term". The default
// is three nodes and a load of 30 s. The error is that of one of the fault's flags.
func parseLine(t *testing.T, line string) (reckon.Fault, reckon.Setting, error) {
	t.Helper()
	args := strings.Split(line, " --")
	reg, err := reckon.Faults.Lookup(args[0])
	require.NoError(t, err)
	fs := pflag.NewFlagSet(reg.Name, pflag.ContinueOnError)
	f := reg.New(fs)
	s := setting(3, 30*time.Second)
	for _, arg := range args[1:] {
		name, value, _ := strings.Cut(arg, "=")
		d, _ := time.ParseDuration(value)
		switch name {
		case "nodes": // must come first
			n, _ := strconv.Atoi(value)
			s = setting(n, s.Duration)
		case "duration":
			s.Duration = d
		case "at":
			s.FaultAt = &d
		case "for":
			s.FaultFor = &d
		case "every":
			s.FaultEvery = &d
		case "target":
			s.Target = value
		case "disk":
			s.Disk = reckon.DiskKind(value)
		case "regions":
			s.Regions = map[string]string{}
			for i, region := range strings.Split(value, ",") {
				s.Regions[s.Nodes[i]] = region
			}
		case "has":
			for feature := range strings.SplitSeq(value, ",") {
				features[feature](&s)
			}
		default:
			if err := fs.Set(name, value); err != nil {
				return f, s, err
			}
		}
	}
	s.Simulated = onlySimulated(f)
	return f, s, nil
}

// validLine is like parseLine, for a line that must be accepted.
func validLine(t *testing.T, line string) (reckon.Fault, reckon.Setting) {
	t.Helper()
	f, s, err := parseLine(t, line)
	if err == nil {
		err = f.(reckon.Validator).Validate(s)
	}
	require.NoError(t, err, line)
	return f, s
}

// Each limit has the last value that is accepted and the first that is refused.
func TestValidationLimits(t *testing.T) {
	const (
		ok      = "<nil>"
		flapper = "shape --duration=1h --fault-between=n1,n2 --fault-trace=time,latency;0,1ms;0.5,2ms;1,repeat"
		bump    = "restore-snapshot --mark-compacted=true --bump-revision="
	)
	measured := "slow-disk --disk-distribution=" + file(t, "1ms\n2ms\n5ms\n")
	for line, want := range map[string]string{
		"replace-member --at=5s":        ok,
		"replace-member --at=4999ms":    "begins at 4.999s",
		"restore-empty --at=0s":         ok,
		"compact --has=no-admin":        "does not support administrative operations",
		"upgrade --has=no-admin":        "cannot be upgraded",
		"move-leader --has=no-admin":    "cannot transfer leadership",
		"rolling --has=no-admin":        ok,
		"rolling --move-leader=true":    ok,
		"rotate-ca --has=tls":           ok,
		"rotate-ca --has=peer-tls":      "use --tls all",
		"expire-certificate":            "no certificates that could expire",
		"kill-worker":                   ok,
		"kill-worker --has=app":         "needs a workload with workers",
		"defrag --target=all":           ok,
		"load-spike --spike-rate=1e6":   ok,
		"load-spike --spike-rate=1.1e6": "at most 1,000,000",

		"rolling --move-leader=true --has=no-admin":        "--move-leader: this system cannot",
		"expire-certificate --has=peer-tls":                ok,
		"expire-certificate --has=peer-tls --expired=both": "clients show no certificate",

		"revoke-leases":                              "needs the workload app",
		"revoke-leases --has=app":                    ok,
		"revoke-leases --has=app --target=c1":        "which instance has a lease",
		"revoke-leases --has=app,traced --target=c1": ok,
		"revoke-leases --has=app,traced --target=n1": "want the host of an instance",
		"rewrite-keys --has=app":                     "what the application watches",
		"rewrite-keys --has=app,recorded":            ok,
		"rewrite-keys --has=app,traced --target=c1":  "a client host is a target of",
		"drop-replies --has=app":                     "can single out a request",
		"drop-replies --has=traced":                  "needs the workload app",
		"drop-replies --has=app,traced":              ok,
		"pause --has=app,service --target=web":       ok,
		"pause --has=app,service --target=db":        `unknown target "db"`,
		"pause --has=app,recorded --target=db":       ok,
		"lossy --has=app,service --target=web":       "a service is a target of",

		"revoke-leases --has=app,traced,two-clients --target=c1,c2": ok,
		"leader --has=app,two-clients --target=c1,c2":               ok,
		"slow-disk --has=trees,two-clients --target=c2,c1":          ok,
		"leader --has=two-clients --target=c1,c2":                   "a client host is a target of",
		"leader --has=app,two-clients --target=c1,c1":               "each once; the clients are c1, c2",
		"leader --has=app,two-clients --target=c1,n1":               "each once; the clients are c1, c2",

		"isolate --has=app --target=c1":          ok,
		"isolate-follower --has=app --target=c1": "a client host is a target of",

		"bit-rot --rot-byte=0":       ok,
		"bit-rot --rot-byte=-1":      "must be from 0 to 1048575",
		"bit-rot --rot-byte=1048575": ok,
		"bit-rot --rot-byte=1048576": "must be from 0 to 1048575",

		"cut --nodes=1 --fault-between=nodes":           "want at least two",
		"cut --nodes=2 --fault-between=nodes":           ok,
		"cut --fault-between=clients":                   "want at least two",
		"cut --fault-between=clients --has=two-clients": ok,
		"cut --fault-between=n1 --has=two-clients":      "want at least two",
		"cut --fault-between=eu --regions=eu,eu,us":     ok,
		"cut --fault-between=us --regions=eu,eu,us":     "want at least two",
		"cut --fault-from=mars --regions=us,eu,asia": "" +
			"clients, others, n1, n2, n3, c1, asia, eu, us",
		"cut --fault-from=nodes --regions=nodes,eu,us":                     "rename the region",
		"cut --fault-from=minority":                                        ok,
		"cut --nodes=2 --fault-from=follower":                              ok,
		"cut --nodes=1 --fault-from=follower":                              "needs at least 2 nodes",
		"cut --fault-from=app-node":                                        `unknown host "app-node"`,
		"cut --fault-from=app-node --has=app,traced":                       ok,
		"cut --fault-between=n1,n2 --fault-to=n3":                          "cannot be combined",
		"refuse --fault-from=nodes --fault-to=nodes":                       ok,
		"refuse --fault-from=n1,n2 --fault-to=n1,n2":                       ok,
		"shape --fault-from=n1 --fault-trace=time,loss;0,1":                ok,
		"shape --fault-from=n1 --fault-loss=1 --fault-trace=time,loss;0,1": "already sets the impairments",
		flapper + " --for=250s":                                            ok,
		flapper + " --for=250.5s":                                          "more than 500 times in the 4m10.5s",

		"churn --churn-slot=4s":                            ok,
		"churn --churn-slot=3999ms":                        "want at least 4s",
		"churn --churn-slot=10s":                           ok,
		"churn --churn-slot=10001ms":                       "duration of 10s",
		"constrained --nodes=5 --for=501ms":                ok,
		"constrained --nodes=5 --for=500ms":                "the fault lasts 500ms",
		"intermittent-full --mtbf=10ms":                    ok,
		"intermittent-full --mtbf=9ms":                     "want at least 10ms",
		"intermittent-partial --nodes=2":                   ok,
		"kill-n --nodes=1 --target=follower":               "so that there is a follower",
		"kill-n --nodes=2 --target=follower":               ok,
		"partial-partition --nodes=2 --target=leader":      ok,
		"intermittent-partial --nodes=2 --target=leader":   ok,
		"intermittent-partial --nodes=2 --target=follower": ok,

		// The last of three nodes is replaced 14 s after the fault's end, and the last of five 28 s.
		"lose-quorum --at=2s --for=4s --duration=20001ms": ok,
		"lose-quorum --at=2s --for=4s --duration=20s":     "want --duration 21s,",
		"lose-quorum":           "want --duration 43s,",
		"lose-quorum --nodes=5": "want --duration 1m25s,",

		"lost-flush --disk=block":                        ok,
		"lost-flush --disk=fs":                           "needs an emulated block device",
		"lost-flush --disk=dir --has=trees --target=c1":  ok,
		"lost-flush --has=trees,once --target=c1":        "leave out --kibishii-once",
		"lost-flush --has=trees,once --disk=block":       ok,
		"corrupt-data --has=workers,once --corrupt=lose": "leave out --kibishii-once",
		"corrupt-data --has=workers,once --corrupt=flip": ok,
		"power-cut --disk=dir":                           "needs a separate file system",
		"power-cut --for=1s":                             ok,
		"power-cut --power-cuts=5":                       ok,
		"power-cut --power-cuts=5 --power-off=1001ms": "" +
			"at least 10.01s, twice the total time without power, but lasts 10s",

		"random --duration=20s":                   ok,
		"random --duration=19999ms":               "must be at least 20s",
		"random --at=5s --for=1s":                 ok,
		"random --at=5s --for=999ms":              "leave 999ms for faults",
		"random --at=28500ms --for=1s":            "leave 500ms for faults",
		"random --random-weights=leader=0":        ok,
		"random --random-weights=leader=-1":       "from 0 to 1000",
		"random --random-weights=leader=1000":     ok,
		"random --random-weights=leader=1001":     "from 0 to 1000",
		"random --random-weights=restore-empty=1": "unknown fault that heals itself",

		"restore-snapshot --at=1s":    ok,
		"restore-snapshot --at=999ms": "must be at least 1s",
		bump + "1000000000000":        ok,
		bump + "1000000000001":        "must be from 0 to 1000000000000",

		"slow-disk --disk-delay=1ms":         ok,
		"slow-disk --disk-delay=999us":       "from 1ms to 1h",
		"slow-disk --disk-delay=1h":          ok,
		"slow-disk --disk-delay=1h1s":        "from 1ms to 1h",
		"slow-disk --disk-spread=1h":         ok,
		"slow-disk --disk-spread=1h1s":       "from 0 to 1h",
		measured:                             ok,
		measured + " --disk-delay=5ms":       "cannot be combined",
		measured + " --disk-spread=5ms":      "cannot be combined",
		measured + " --has=no-admin":         "for etcd only",
		"slow-disk --has=no-admin":           ok,
		"starve --starve-cpu=1":              ok,
		"starve --starve-cpu=0.99":           "want at least 1,",
		"starve --starve-memory=4MiB":        ok,
		"starve --starve-memory=4095KiB":     "--starve-memory: want at least",
		"starve --disk=dir":                  ok,
		"starve --disk=dir --starve-io=1MiB": "needs a separate file system",

		"timeline --faults=leader at=20s for=10s": ok,
		"timeline --faults=leader at=20s for=10001ms": "" +
			"to 30.001s, outside the run",
		"timeline --duration=1h --faults=intermittent-full mtbf=10ms at=0s for=2000s": ok,
		"timeline --duration=1h --faults=intermittent-full mtbf=10ms at=0s for=2000s; leader at=1s": "" +
			"the first 2 entries need 100,001",
	} {
		f, s, err := parseLine(t, line)
		if err == nil {
			err = f.(reckon.Validator).Validate(s)
		}
		if got := fmt.Sprint(err); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", line, got, want)
		}
	}
}

func TestWarnings(t *testing.T) {
	for line, want := range map[string]string{
		"slow-link --fault-loss=1":       "[]",
		"power-cut":                      "[]",
		"power-cut --every=2s":           "[]",
		"power-cut --every=1998ms":       "[power-cut lasts 999ms, half its interval, instead of --power-off 1s",
		"power-cut --every=1s --for=1ms": "[]",

		"intermittent-full --for=10s --mtbf=4999ms": "[]",
		"intermittent-full --for=10s --mtbf=5s":     "[with --mtbf 5s, an intermittent fault of 10s makes only one cut",
		"intermittent-full --for=1s --every=3s":     "[]",

		"power-cut --every=1s --power-cuts=1":                     "[]",
		"timeline --faults=pause at=1s; power-cut at=2s every=1s": "[--faults, entry 2: power-cut lasts 500ms",
	} {
		f, s := validLine(t, line)
		if got := fmt.Sprint(f.(reckon.Warner).Warnings(s)); !strings.HasPrefix(got, want) {
			t.Errorf("%s: got %s, want %s", line, got, want)
		}
	}
}

func TestNotes(t *testing.T) {
	for line, want := range map[string]string{
		"slow-disk": "[]",
		"churn --fault-netem=loss 1% limit 9": "" +
			"[fault-netem: limit 9 is ignored: queues are as long as delay and rate need]",
		"slow-disk --disk-distribution=" + file(t, "1ms\n2ms\n5ms\n"): "[disk-distribution: ",
		"timeline --faults=pause at=1s; lossy netem='loss 1% limit 9'": "" +
			"[faults, entry 2, fault-netem: limit 9 is ignored",
	} {
		f, _ := validLine(t, line)
		if got := fmt.Sprint(f.(reckon.Noter).Notes()); !strings.HasPrefix(got, want) {
			t.Errorf("%s: got %s, want %s", line, got, want)
		}
	}
}

func TestRequirements(t *testing.T) {
	groups := reckon.Requirement{Name: reckon.ControlGroups, By: "fault starve"}
	resets := reckon.Requirement{Name: reckon.ConnectionResets, By: "--cut reset"}
	for line, want := range map[string][]reckon.Requirement{
		"isolate":                 nil,
		"isolate --cut=reset":     {resets},
		"churn":                   nil,
		"churn --cut=reset":       {resets},
		"starve":                  {groups},
		"starve --starve-io=1MiB": {groups, {Name: reckon.OwnDisks, By: "fault starve with --starve-io"}},
		"timeline --faults=pause at=1s; torn-write target=n2": {
			{Name: reckon.BlockDisks, By: "--faults, entry 2, torn-write: fault torn-write", Target: "n2"},
		},
	} {
		f, _ := validLine(t, line)
		if got := f.(reckon.Requirer).Requires(); !slices.Equal(got, want) {
			t.Errorf("%s: got %+v, want %+v", line, got, want)
		}
	}
}

func TestTrialsHaveEnoughNodes(t *testing.T) {
	for name, want := range map[string][]string{"bridge": nil, "ring": {"5"}} {
		trial := made(t, name).(interface{ Trial() reckon.Trial }).Trial()
		if got := trial.Flags["number-nodes"]; !slices.Equal(got, want) {
			t.Errorf("%s: got --number-nodes %v, want %v", name, got, want)
		}
	}
}
