package testbed

import (
	"maps"
	"net"
	"net/netip"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/machine/hosttest"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// twoNodes builds the nodes n1 and n2 with the congestion control.
func twoNodes(t *testing.T, links, name string) *Testbed {
	t.Helper()
	hosttest.Need(t)
	p := &plan.Plan{Links: link.Matrix{{From: "n1", To: "n2"}: {}, {From: "n2", To: "n1"}: {}}}
	p.Options.Links = links
	p.Options.CongestionControl = name
	for i, n := range []string{"n1", "n2"} {
		addr := netip.AddrFrom4([4]byte{10, 1, 0, byte(i + 1)})
		p.Hosts = append(p.Hosts, plan.Host{Name: n, Addr: addr})
		p.Members = append(p.Members, reckon.Member{Name: n, Addr: addr})
	}
	config := testConfig(t)
	config.Plan = p
	bed := New(t.Context(), config)
	t.Cleanup(func() { bed.Stop(); bed.Close() })
	require.NoError(t, bed.Build(t.Context()))
	return bed
}

// connectNodes opens a connection from n1 to n2, and one from n2 to itself.
func connectNodes(t *testing.T, bed *Testbed) {
	t.Helper()
	var listener net.Listener
	require.NoError(t, bed.Hosts["n2"].Do(func() (err error) { listener, err = net.Listen("tcp", ":80"); return err }))
	defer listener.Close()
	for _, from := range bed.Hosts {
		dialed, err := from.Dial(t.Context(), "tcp", "10.1.0.2:80")
		require.NoError(t, err)
		t.Cleanup(func() { dialed.Close() })
		accepted, err := listener.Accept()
		require.NoError(t, err)
		t.Cleanup(func() { accepted.Close() })
	}
}

// At most one of cubic and reno is the machine's default.
func TestConnectionsHaveThePlannedCongestionControl(t *testing.T) {
	for _, tc := range []struct {
		links, name string
		replug      bool
	}{
		{"userspace", "cubic", false}, {"userspace", "reno", true}, {"auto", "cubic", true}, {"auto", "reno", false},
	} {
		t.Run(tc.links+" "+tc.name, func(t *testing.T) {
			if link.MissingCongestion(tc.name) {
				testenv.Skip(t, "the congestion control "+tc.name)
			}
			bed := twoNodes(t, tc.links, tc.name)
			for _, h := range bed.Hosts {
				if !tc.replug {
					break
				}
				require.NoError(t, h.Unplug())
				require.NoError(t, h.Plug())
			}
			connectNodes(t, bed)
			for name, h := range bed.Hosts {
				got, err := h.CongestionControls()
				want := map[string]int{tc.name: 1}
				assert.NoError(t, err, "connections of %s", name)
				assert.True(t, maps.Equal(got, want), "connections of %s: got %v, %v; want %v", name, got, err, want)
			}
			if err := bed.RecordLinks(t.Context()); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestAnotherCongestionControlIsNoticed(t *testing.T) {
	if link.MissingCongestion("cubic") {
		testenv.Skip(t, "the congestion control cubic")
	}
	bed := twoNodes(t, "userspace", "cubic")
	require.NoError(t, bed.Hosts["n2"].SetCongestionControl("reno"))
	connectNodes(t, bed)
	const want = "n2 use the congestion control reno, not cubic"
	err := bed.RecordLinks(t.Context())
	assert.ErrorContains(t, err, want)
}

func TestHostsWorkWithoutThePlannedCongestionControl(t *testing.T) {
	for _, name := range []string{link.CongestionHost, "no_such_thing"} {
		bed := twoNodes(t, "userspace", name)
		connectNodes(t, bed)
		if err := bed.RecordLinks(t.Context()); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}
