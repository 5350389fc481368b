package netem_test

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/link/internal/linktest"
	"github.com/reckon-bench/reckon/reckon/link/netem"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/machine/hosttest"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

// need skips the test where the kernel has no netem. The lab's kernel has it.
func need(t testing.TB) {
	t.Helper()
	hosttest.Need(t)
	if err := netem.Available(); err != nil {
		if testenv.InLab() {
			t.Fatal(err)
		}
		t.Skip(err)
	}
}

// setup states what the fabric guarantees on this machine's kernel.
func setup(t testing.TB) linktest.Setup {
	t.Helper()
	need(t)
	hub, err := host.New("hub")
	require.NoError(t, err)
	defer hub.Close()
	f, err := netem.Start(hub, 1)
	require.NoError(t, err)
	defer f.Close()
	t.Log(f.Describe())
	return linktest.Setup{
		Start:  func(hub *host.Host, seed uint64) (linktest.Fabric, error) { return netem.Start(hub, seed) },
		Seeded: f.Describe().Seeded,
		Causes: true,
	}
}

func TestConformance(t *testing.T) { linktest.Run(t, setup(t)) }

// A probe that fails wrongly would move runs from netem to the switch. One that passes wrongly would make them fail.
func TestProbesAgreeWithTheFabric(t *testing.T) {
	need(t)
	must := func(err error) {
		t.Helper()
		require.NoError(t, err)
	}
	hub, err := host.New("hub")
	must(err)
	defer hub.Close()
	f, err := netem.Start(hub, 1)
	must(err)
	hosts, err := host.Star(hub, []host.StarHost{
		{Name: "n1", Addr: netip.MustParseAddr("10.0.0.1")}, {Name: "n2", Addr: netip.MustParseAddr("10.0.0.2")},
	})
	must(err)
	defer host.CloseAll(hosts)
	defer f.Close()
	must(f.Attach(t.Context(), []host.Port{hosts[0].Port(), hosts[1].Port()}))
	err = f.Apply(t.Context(), link.Matrix{{From: "n1", To: "n2"}: {Rate: 1e6}})
	if probe := netem.CanLimitPaths(); (probe == nil) != (err == nil) {
		t.Errorf("CanLimitPaths: got %v, but Apply returned %v", probe, err)
	}
	err = f.LimitHosts(t.Context(), 1e6)
	if probe := netem.CanLimitHosts(); (probe == nil) != (err == nil) {
		t.Errorf("CanLimitHosts: got %v, but LimitHosts returned %v", probe, err)
	}
}

func BenchmarkLinks(b *testing.B) { linktest.Bench(b, setup(b)) }
