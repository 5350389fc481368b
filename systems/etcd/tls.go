package etcd

import (
	"crypto/tls"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/lib/certificate"
	"github.com/reckon-bench/reckon/systems/internal/connection"
)

var _ admin.TLSSystem = (*etcd)(nil)

// tlsSettings is the TLS setup of a run. Both ends of a connection present a certificate of the run.
type tlsSettings struct {
	scope string            // the connections that have it
	store certificate.Store // "" before the run has any
	host  string            // whose certificate this process shows
}

// The connections that have TLS.
const (
	noTLS      = "none"
	allTLS     = "all"
	peersTLS   = "peers"
	clientsTLS = "clients"
)

func (t *tlsSettings) bind(fs *pflag.FlagSet) {
	flags.ChoiceVar(fs, &t.scope, "tls", noTLS, []string{noTLS, allTLS, peersTLS, clientsTLS},
		"which connections use mutual TLS, with certificates generated for the run")
}

func (t tlsSettings) peers() bool   { return t.scope == allTLS || t.scope == peersTLS }
func (t tlsSettings) clients() bool { return t.scope == allTLS || t.scope == clientsTLS }

// handshakeRoundTrips is how many round trips a new connection takes: one for TCP, one for the settings of HTTP/2, and
// one for TLS 1.3.
func (t tlsSettings) handshakeRoundTrips() time.Duration {
	if t.clients() {
		return 3
	}
	return 2
}

func (t tlsSettings) validate(s reckon.Setting) error {
	if t.scope != noTLS && s.Simulated {
		return fmt.Errorf("--tls %s: simulated clusters have no TLS", t.scope)
	}
	return nil
}

// flags returns the member's TLS flags. They also require a certificate of whoever connects.
func (t tlsSettings) flags(m reckon.Member) (all flags.Assignments) {
	for _, side := range []struct {
		on     bool
		prefix string
	}{{t.clients(), ""}, {t.peers(), "peer-"}} {
		if side.on {
			all = append(all, flags.Assignments{
				{Name: side.prefix + "cert-file", Value: t.store.Certificate(m.Name)},
				{Name: side.prefix + "key-file", Value: t.store.Key(m.Name)},
				{Name: side.prefix + "trusted-ca-file", Value: t.store.CA()},
				{Name: side.prefix + "client-cert-auth", Value: "true"},
			}...)
		}
	}
	return all
}

// certificateFlags are etcd's flags that choose certificates, without the prefix "peer-".
var certificateFlags = []string{
	"cert-file", "key-file", "client-cert-file", "client-key-file", "trusted-ca-file", "auto-tls",
	"self-signed-cert-validity",
}

// checkFlag returns an error for an etcd flag that names certificates, or that etcd would ignore because those
// connections have no TLS. The user may set all others, such as cipher suites, versions and client authentication.
func (t tlsSettings) checkFlag(flag string) error {
	side := "all or clients"
	on := t.clients()
	if strings.HasPrefix(flag, "peer-") {
		side = "all or peers"
		on = t.peers()
	}
	name := strings.TrimPrefix(flag, "peer-")
	nameContains := func(part string) bool { return strings.Contains(name, part) }
	switch {
	case slices.Contains([]string{"cipher-suites", "tls-min-version", "tls-max-version"}, name):
		side = "all, peers or clients"
		on = t.peers() || t.clients()
	case slices.Contains(certificateFlags, name):
		if on {
			return fmt.Errorf("--tls %s already generates the certificates; leave this flag out", t.scope)
		}
		return fmt.Errorf("reckon generates the certificates itself; use --tls %s instead", side)
	case !slices.ContainsFunc([]string{"cert", "crl-file", "skip-client-san"}, nameContains):
		return nil
	}
	if !on {
		return fmt.Errorf("etcd would ignore it, as these connections have no TLS: want --tls %s", side)
	}
	return nil
}

// Certified returns which certificates the run needs. Members need one if any connection uses TLS.
func (e *etcd) Certified() reckon.Certificates {
	return reckon.Certificates{Members: e.tls.peers() || e.tls.clients(), Clients: e.tls.clients(), RSA: e.needsRSA()}
}

// Shown returns an address at which the member presents its certificate.
func (e *etcd) Shown(m reckon.Member) string {
	if e.tls.clients() {
		return connection.ClientAddress(m)
	}
	return connection.PeerAddress(m)
}

// Trust has members and clients use the certificates of the store.
func (e *etcd) Trust(s certificate.Store, host string) {
	e.tls.store = s
	e.tls.host = host
}

// config returns the settings for connections to members, nil where those are in plaintext.
func (t tlsSettings) config() (*tls.Config, error) {
	if !t.clients() {
		return nil, nil
	}
	if t.store == "" {
		return nil, errors.New("connect with TLS: this run has no certificates")
	}
	c, err := t.store.Config(t.host)
	if err != nil {
		return nil, fmt.Errorf("connect with TLS: %w", err)
	}
	c.InsecureSkipVerify = t.host == admin.Observer // an expired certificate must not hide what its member does
	return c, nil
}

// credentials is like config, for plain gRPC connections.
func (t tlsSettings) credentials() (credentials.TransportCredentials, error) {
	c, err := t.config()
	if c == nil {
		return insecure.NewCredentials(), err
	}
	return credentials.NewTLS(c), err
}

func (e *etcd) peerURL(m reckon.Member) string {
	return scheme(e.tls.peers()) + connection.PeerAddress(m)
}

func (e *etcd) clientURL(m reckon.Member) string {
	return scheme(e.tls.clients()) + connection.ClientAddress(m)
}

func scheme(secure bool) string {
	if secure {
		return "https://"
	}
	return "http://"
}

// environ returns what etcdctl, and programs that read its variables, need to connect.
func (t tlsSettings) environ() []string {
	if !t.clients() || t.store == "" {
		return nil
	}
	return []string{
		"ETCDCTL_CACERT=" + t.store.CA(), "ETCDCTL_CERT=" + t.store.Certificate(t.host),
		"ETCDCTL_KEY=" + t.store.Key(t.host),
	}
}
