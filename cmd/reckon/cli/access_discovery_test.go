package cli

import (
	"context"
	"net"
	"slices"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/net/dns/dnsmessage"
)

// answer is a name server that knows the client endpoints of one domain: two with TLS, one without.
func answer(t *testing.T) {
	t.Helper()
	server, err := net.ListenPacket("udp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { server.Close() })
	known := map[string][]string{
		"_etcd-client-ssl._tcp.example.test.": {"b.example.test.", "a.example.test."},
		"_etcd-client._tcp.example.test.":     {"c.example.test."},
	}
	go func() {
		for buffer := make([]byte, 1500); ; {
			n, from, err := server.ReadFrom(buffer)
			if err != nil {
				return // closed above
			}
			var m dnsmessage.Message
			if m.Unpack(buffer[:n]) != nil || len(m.Questions) != 1 {
				continue
			}
			q := m.Questions[0]
			m.Response = true
			m.Additionals = nil
			for i, target := range known[q.Name.String()] {
				m.Answers = append(m.Answers, dnsmessage.Resource{
					Header: dnsmessage.ResourceHeader{Name: q.Name, Type: q.Type, Class: q.Class, TTL: 1},
					Body:   &dnsmessage.SRVResource{Priority: uint16(i), Port: 2379, Target: dnsmessage.MustNewName(target)},
				})
			}
			if len(m.Answers) == 0 {
				m.RCode = dnsmessage.RCodeNameError
			}
			if reply, err := m.Pack(); err == nil {
				_, _ = server.WriteTo(reply, from) // whoever asked asks again
			}
		}
	}()
	was := net.DefaultResolver
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "udp", server.LocalAddr().String())
	}}
	t.Cleanup(func() { net.DefaultResolver = was })
}

// A domain takes the place of --endpoints, as with etcdctl.
func TestDiscovery(t *testing.T) {
	answer(t)
	for _, c := range []struct {
		domain, insecure string
		want             []string // none where it is refused
	}{
		{"example.test", "", []string{"http://c.example.test:2379", "https://a.example.test:2379", "https://b.example.test:2379"}},
		{"example.test", "false", []string{"https://a.example.test:2379", "https://b.example.test:2379"}},
		{"nobody.test", "", nil},
	} {
		t.Setenv("ETCDCTL_DISCOVERY_SRV", c.domain)
		t.Setenv("ETCDCTL_INSECURE_DISCOVERY", c.insecure)
		t.Setenv("ETCDCTL_ENDPOINTS", "another.test:2379")
		var a AccessFlags
		fs := pflag.NewFlagSet("", pflag.ContinueOnError)
		a.BindAll(fs)
		require.NoError(t, AccessFromEnviron(fs))
		got, err := a.Cluster()
		assert.Equal(t, c.want == nil, err != nil, c.domain)
		assert.False(t, err == nil && !slices.Equal(got.Endpoints, c.want),
			"%s: %q, %v, want %q", c.domain, got.Endpoints, err, c.want)
	}
}
