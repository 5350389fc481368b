package e2e_test

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.etcd.io/etcd/client/pkg/v3/transport"
)

// An authority makes certificates as kubeadm's for etcd does: with RSA keys and common names, and those of clients for
// nothing else. Package certificate makes another kind, whose end nobody chooses.
type authority struct {
	t    *testing.T
	dir  string
	cert *x509.Certificate
	keys map[string]*rsa.PrivateKey
}

func newAuthority(t *testing.T) *authority {
	a := &authority{t: t, dir: t.TempDir(), keys: map[string]*rsa.PrivateKey{}}
	a.cert = &x509.Certificate{
		Subject: pkix.Name{CommonName: "etcd-ca"}, NotAfter: time.Now().Add(48 * time.Hour),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	}
	a.sign("ca", a.cert)
	return a
}

func (a *authority) file(name string) string { return filepath.Join(a.dir, name) }

// flags are those of etcdctl for the client with that certificate.
func (a *authority) flags(name string) []string {
	return []string{"--cacert", a.file("ca.crt"), "--cert", a.file(name + ".crt"), "--key", a.file(name + ".key")}
}

// config is the same for a client in this process.
func (a *authority) config(name string) *tls.Config {
	info := transport.TLSInfo{
		TrustedCAFile: a.file("ca.crt"), CertFile: a.file(name + ".crt"), KeyFile: a.file(name + ".key"),
	}
	c, err := info.ClientConfig()
	require.NoError(a.t, err)
	return c
}

// issue makes NAME.crt, which is valid for so long from now on: of a client, or with hosts, of a member. A common name
// is a user to etcd.
func (a *authority) issue(name, common string, valid time.Duration, hosts ...string) {
	c := &x509.Certificate{
		Subject: pkix.Name{CommonName: common, OrganizationalUnit: []string{name}}, NotAfter: time.Now().Add(valid),
		KeyUsage:    x509.KeyUsageDigitalSignature | x509.KeyUsageKeyEncipherment,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}
	if len(hosts) > 0 {
		c.ExtKeyUsage = append(c.ExtKeyUsage, x509.ExtKeyUsageServerAuth)
	}
	for _, host := range hosts {
		if ip := net.ParseIP(host); ip != nil {
			c.IPAddresses = append(c.IPAddresses, ip)
		} else {
			c.DNSNames = append(c.DNSNames, host)
		}
	}
	a.sign(name, c)
}

// sign writes the certificate, and its key where the name has none yet.
func (a *authority) sign(name string, c *x509.Certificate) {
	if a.keys[name] == nil {
		key, err := rsa.GenerateKey(rand.Reader, 2048)
		require.NoError(a.t, err)
		a.keys[name] = key
		a.write(name+".key", "RSA PRIVATE KEY", x509.MarshalPKCS1PrivateKey(key))
	}
	c.NotBefore = time.Now().Add(-time.Hour)
	signed, err := x509.CreateCertificate(rand.Reader, c, a.cert, a.keys[name].Public(), a.keys["ca"])
	require.NoError(a.t, err)
	a.write(name+".crt", "CERTIFICATE", signed)
}

// write replaces the file in one step, as it may be read at any moment.
func (a *authority) write(name, kind string, der []byte) {
	next := a.file("next")
	text := pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der})
	require.NoError(a.t, errors.Join(os.WriteFile(next, text, 0o600), os.Rename(next, a.file(name))))
}
