package reckon_test

import (
	"flag"
	"fmt"
	"net/netip"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/pflag"

	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon"
)

var update = flag.Bool("update", false, "rewrite testdata/info.txt")

// flagVariants change what some registrations report. Each is tried on those that have its flag.
var flagVariants = []string{
	"--arrival-process=closed", "--auth=true", "--reads=serializable", "--etcd-flag=max-request-bytes=5000",
	"--to-version=v3.6",
}

// An Info method hides that of an embedded type. If it does not start from that one, facts are lost without an error.
func TestInfoOfEveryRegistration(t *testing.T) {
	var got strings.Builder
	writeFacts(t, &got, "system", &reckon.Systems, systemFacts)
	writeFacts(t, &got, "external", &reckon.Guests, func(s reckon.Guest) string { return systemFacts(s) })
	writeFacts(t, &got, "workload", &reckon.Workloads, workloadFacts)
	writeFacts(t, &got, "fault", &reckon.Faults, faultFacts)

	const golden = "testdata/info.txt"
	if *update {
		if err := os.WriteFile(golden, []byte(got.String()), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(golden)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), got.String()); diff != "" {
		t.Errorf("%s differs (-want +got); if that is intended, run the test with -update:\n%s", golden, diff)
	}
}

// writeFacts writes a line for each registration with default flags, and one for each variant that it has.
func writeFacts[T any](t *testing.T, out *strings.Builder, kind string, c *reckon.Catalogue[T], facts func(T) string) {
	t.Helper()
	for _, reg := range c.Words() {
		fmt.Fprintf(out, "%s %s:%s\n", kind, reg.Name, facts(reg.New(pflag.NewFlagSet("", pflag.ContinueOnError))))
		for _, variant := range flagVariants {
			fs := pflag.NewFlagSet("", pflag.ContinueOnError)
			value := reg.New(fs)
			name, setting, _ := strings.Cut(strings.TrimPrefix(variant, "--"), "=")
			if fs.Lookup(name) == nil {
				continue
			}
			if err := fs.Set(name, setting); err != nil {
				t.Fatalf("%s %s %s: %v", kind, reg.Name, variant, err)
			}
			fmt.Fprintf(out, "%s %s %s:%s\n", kind, reg.Name, variant, facts(value))
		}
	}
}

// fact returns " name=value", or "" for a zero value.
func fact(name string, value any) string {
	if reflect.ValueOf(value).IsZero() {
		return ""
	}
	return fmt.Sprintf(" %s=%+v", name, value)
}

var oneMember = []reckon.Member{{Name: "n1", Addr: netip.MustParseAddr("10.1.0.1")}}

func systemFacts(s reckon.System) string {
	facts := fact("Serving", reckon.ServingOf(s))
	if x, ok := s.(reckon.Reviser); ok {
		facts += fact("Revisions", x.Revisions())
	}
	if x, ok := s.(reckon.Powered); ok {
		facts += fact("Features", x.Powers())
	}
	if x, ok := s.(reckon.RequestLimiter); ok {
		facts += fact("MaxRequestBytes", x.LargestRequest())
	}
	if x, ok := s.(reckon.ElectionTimer); ok {
		facts += fact("MaxElectionTimeout", x.SlowestElection())
	}
	_, usesRaft := s.(reckon.RaftStore)
	facts += fact("UsesRaft", usesRaft)
	if x, ok := s.(reckon.Customizable); ok {
		facts += fact("Customized", x.Customized())
	}
	if x, ok := s.(reckon.Authenticator); ok {
		user, password := x.Login()
		facts += fact("User", user) + fact("Password", password != "")
	}
	if x, ok := s.(reckon.Endpointer); ok {
		facts += fact("Endpoints", x.Endpoints(oneMember))
	}
	return facts
}

func workloadFacts(w reckon.Workload) (facts string) {
	if x, ok := w.(reckon.Needer); ok {
		facts += fact("Needs", x.Needs()) + fact("RefusesClientCmd", true)
	}
	if x, ok := w.(reckon.ClosedLoop); ok {
		facts += fact("InFlight", x.InFlight())
	}
	if x, ok := w.(reckon.Lasting); ok {
		facts += fact("MinOpTimeout", x.Lasts(reckon.Setting{ElectionTimeout: time.Second}))
	}
	return facts
}

func faultFacts(f reckon.Fault) (facts string) {
	if x, ok := f.(reckon.Confined); ok {
		facts += fact("Only", x.Only())
	}
	if x, ok := f.(reckon.Isolator); ok {
		facts += fact("Isolates", x.Isolates())
	}
	if x, ok := f.(reckon.AdminCompacter); ok {
		facts += fact("Compacts", x.Compacts())
	}
	if x, ok := f.(reckon.AdminSalvager); ok {
		facts += fact("Rebuilds", x.Salvages())
	}
	if x, ok := f.(reckon.Drawer); ok {
		facts += fact("Candidates", x.Candidates())
	}
	if x, ok := f.(reckon.AdminUpgrader); ok {
		if to, ok := x.To(); ok {
			facts += fmt.Sprintf(" Upgrade=&{To:%s Lowers:%v}", to, x.Lowers())
		}
	}
	if x, ok := f.(reckon.AdminReconfigurer); ok {
		facts += fact("NewSettings", x.NewSettings())
	}
	return facts
}
