package certificate_test

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/lib/certificate"
)

func TestAnExpiredCertificateFailsTheNextHandshakeAndSparesTheOpenConnection(t *testing.T) {
	s := made(t)
	address := serve(t, s, "n1")
	open := dial(t, s, address, "c1")

	require.NoError(t, s.Expire("n1", true))
	if err := talk(open); err != nil {
		t.Errorf("the open connection failed: %v", err)
	}
	var refused *tls.CertificateVerificationError
	_, err := connect(t, s, address, "c1")
	if assert.ErrorAs(t, err, &refused, "want an expired certificate") {
		assert.True(t, isExpired(refused.Err), "a new connection ended with %v, want an expired certificate", err)
	}

	require.NoError(t, s.Expire("n1", false))
	dial(t, s, address, "c1")
}

func TestAServerRefusesAClientWhoseCertificateHasExpired(t *testing.T) {
	s := made(t)
	address := serve(t, s, "n1")
	require.NoError(t, s.Expire("c1", true))
	conn, err := connect(t, s, address, "c1")
	if err == nil { // with TLS 1.3 a client learns it by the first answer
		err = talk(conn)
	}
	assert.ErrorContains(t, err, "expired certificate", "want an alert of an expired certificate")
}

func TestTheAuthoritysKeyIsKeptNowhere(t *testing.T) {
	s := made(t)
	keys, err := filepath.Glob(filepath.Join(string(s), "*.key"))
	assert.NoError(t, err, "want those of n1 and c1 (%v)", err)
	assert.Len(t, keys, 2, "want those of n1 and c1 (%v)", err)
	for _, k := range keys {
		if info, err := os.Stat(k); err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("%s can be read by others: %v (%v)", k, info.Mode(), err)
		}
	}
}

// etcd takes a common name for a user's, and its JSON gateway then refuses the client.
func TestNoCertificateNamesAUser(t *testing.T) {
	s := made(t)
	for _, host := range []string{"n1", "c1"} {
		pair, err := tls.LoadX509KeyPair(s.Certificate(host), s.Key(host))
		require.NoError(t, err)
		name := pair.Leaf.Subject
		assert.Empty(t, name.CommonName, "the certificate of %s names %s", host, name)
		assert.Equal(t, []string{host}, name.OrganizationalUnit, "the certificate of %s names %s", host, name)
	}
}

func made(t *testing.T) certificate.Store {
	t.Helper()
	here := netip.MustParseAddr("127.0.0.1")
	s, err := certificate.Make(t.TempDir(), map[string]netip.Addr{"n1": here, "c1": here}, time.Now())
	require.NoError(t, err)
	return s
}

// serve answers each byte with the same, to those who show a certificate of the run.
func serve(t *testing.T, s certificate.Store, host string) string {
	t.Helper()
	c, err := s.Config(host)
	require.NoError(t, err)
	c.ClientAuth, c.ClientCAs = tls.RequireAndVerifyClientCert, c.RootCAs
	c.GetCertificate = func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return c.GetClientCertificate(nil) }
	l, err := tls.Listen("tcp", "127.0.0.1:0", c)
	require.NoError(t, err)
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			go func() {
				defer conn.Close()
				var b [1]byte
				for {
					if _, err := conn.Read(b[:]); err != nil {
						return
					}
					if _, err := conn.Write(b[:]); err != nil {
						return
					}
				}
			}()
		}
	}()
	return l.Addr().String()
}

func connect(t *testing.T, s certificate.Store, address, host string) (net.Conn, error) {
	t.Helper()
	c, err := s.Config(host)
	require.NoError(t, err)
	conn, err := tls.Dial("tcp", address, c)
	if err != nil {
		return nil, err
	}
	t.Cleanup(func() { _ = conn.Close() })
	return conn, nil
}

func dial(t *testing.T, s certificate.Store, address, host string) net.Conn {
	t.Helper()
	conn, err := connect(t, s, address, host)
	if err == nil {
		err = talk(conn)
	}
	require.NoError(t, err)
	return conn
}

func talk(conn net.Conn) error {
	if _, err := conn.Write([]byte{1}); err != nil {
		return err
	}
	_, err := conn.Read(make([]byte, 1))
	return err
}

func isExpired(err error) bool {
	var invalid x509.CertificateInvalidError
	return errors.As(err, &invalid) && invalid.Reason == x509.Expired
}
