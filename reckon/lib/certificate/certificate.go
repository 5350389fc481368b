// Package certificate makes the certificates by which the hosts of one run know each other: two
// authorities that exist only while they are made, the second of which may replace the first, and for
// each host one certificate that serves and connects, valid or expired (RFC 5280).
package certificate

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"math/big"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"time"

	"github.com/reckon-bench/reckon/reckon/lib/atomicfile"
)

// lifetime is how long before and after its making a certificate is valid: far more than any clock
// of a run is moved.
const lifetime = 10 * 365 * 24 * time.Hour

// A Store is a directory with the certificates of a run's hosts.
type Store string

// CA returns the file with the authorities that members trust: the first one, unless Trust has changed it.
func (s Store) CA() string { return s.file("ca", "crt") }

// Certificate returns the file with the host's certificate.
func (s Store) Certificate(host string) string { return s.file(host, "crt") }

// Key returns the file with the host's private key.
func (s Store) Key(host string) string { return s.file(host, "key") }

func (s Store) file(host, kind string) string { return filepath.Join(string(s), host+"."+kind) }

// A host has two certificates for its one key, of which one is in use.
const (
	valid   = "valid"
	expired = "expired"
)

// Make fills the directory, which must exist, with the authorities' certificates, and for each host a
// private key and its certificates, of which the valid one of the first authority is in use. The
// authorities' own keys are kept nowhere.
func Make(dir string, hosts map[string]netip.Addr, now time.Time) (Store, error) {
	return makeWith(dir, hosts, now, func() (crypto.Signer, error) {
		return ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	})
}

// MakeRSA is Make with RSA keys of 2048 bits for the hosts, which some cipher suites need.
func MakeRSA(dir string, hosts map[string]netip.Addr, now time.Time) (Store, error) {
	return makeWith(dir, hosts, now, func() (crypto.Signer, error) { return rsa.GenerateKey(rand.Reader, 2048) })
}

type keyGenerator func() (crypto.Signer, error)

func makeWith(dir string, hosts map[string]netip.Addr, now time.Time, newKey keyGenerator) (Store, error) {
	s := Store(dir)
	authorities := map[Authority]*authority{}
	for _, which := range []Authority{First, Second} {
		a, err := newAuthority(which, now)
		if err != nil {
			return "", fmt.Errorf("make a certificate authority: %w", err)
		}
		if err := write(s.authority(which), "CERTIFICATE", a.cert.Raw); err != nil {
			return "", err
		}
		authorities[which] = a
	}
	for host, addr := range hosts {
		if err := s.issue(authorities, host, addr, now, newKey); err != nil {
			return "", fmt.Errorf("make the certificates of %s: %w", host, err)
		}
	}
	return s, s.Trust(First)
}

func (s Store) issue(by map[Authority]*authority, host string, addr netip.Addr, now time.Time, newKey keyGenerator) error {
	key, err := newKey()
	if err != nil {
		return err
	}
	secret, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return err
	}
	if err := write(s.Key(host), "PRIVATE KEY", secret); err != nil {
		return err
	}
	for _, c := range []struct {
		by    Authority
		kind  string
		until time.Time
	}{{First, string(First), now.Add(lifetime)}, {Second, string(Second), now.Add(lifetime)}, {First, expired, now.Add(-lifetime / 2)}} {
		signed, err := by[c.by].sign(host, addr, key, now.Add(-lifetime), c.until)
		if err != nil {
			return err
		}
		if err := write(s.file(host, c.kind), "CERTIFICATE", signed); err != nil {
			return err
		}
	}
	return s.Renew(host, First)
}

// Expire has the host show an expired certificate from its next handshake on, or the valid one again.
func (s Store) Expire(host string, really bool) error {
	kind := valid
	if really {
		kind = expired
	}
	return s.replace(s.Certificate(host), s.file(host, kind))
}

// replace puts what is in the files into the one that is in use, in one step, as a reader may open it at any
// moment.
func (s Store) replace(used string, by ...string) error {
	var all []byte
	for _, name := range by {
		c, err := os.ReadFile(name)
		if err != nil {
			return fmt.Errorf("replace %s: %w", used, err)
		}
		all = append(all, c...)
	}
	return atomicfile.ReplaceFile(used, all, 0o644) // any user of a container may need it
}

// Config returns the settings of a client on the host. It reads its certificate at each handshake, as
// etcd does, and trusts both authorities.
func (s Store) Config(host string) (*tls.Config, error) {
	roots := x509.NewCertPool()
	for _, which := range []Authority{First, Second} {
		ca, err := os.ReadFile(s.authority(which))
		if errors.Is(err, os.ErrNotExist) { // someone else's store has only what it trusts
			ca, err = os.ReadFile(s.CA())
		}
		if err != nil {
			return nil, err
		}
		if !roots.AppendCertsFromPEM(ca) {
			return nil, fmt.Errorf("the %s authority's file holds no certificate", which)
		}
	}
	return &tls.Config{RootCAs: roots, GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
		c, err := tls.LoadX509KeyPair(s.Certificate(host), s.Key(host))
		return &c, err
	}}, nil
}

type authority struct {
	cert *x509.Certificate
	key  *ecdsa.PrivateKey
}

func newAuthority(which Authority, now time.Time) (*authority, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	a := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: which.Name()}, NotBefore: now.Add(-lifetime), NotAfter: now.Add(lifetime),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	}
	raw, err := x509.CreateCertificate(rand.Reader, a, a, key.Public(), key)
	if err != nil {
		return nil, err
	}
	cert, err := x509.ParseCertificate(raw)
	return &authority{cert, key}, err
}

// sign returns a certificate for serving and for connecting: a member of etcd does both with one. It names the host as
// a unit, and not by a common name: with authentication etcd takes that for a user, and its JSON gateway refuses
// clients that have one.
func (a *authority) sign(host string, addr netip.Addr, key crypto.Signer, from, until time.Time) ([]byte, error) {
	serial, err := rand.Int(rand.Reader, new(big.Int).Lsh(big.NewInt(1), 127))
	if err != nil {
		return nil, err
	}
	return x509.CreateCertificate(rand.Reader, &x509.Certificate{
		SerialNumber: serial, Subject: pkix.Name{OrganizationalUnit: []string{host}}, NotBefore: from, NotAfter: until,
		DNSNames: []string{host, "localhost"}, IPAddresses: []net.IP{addr.AsSlice(), {127, 0, 0, 1}}, // for redirected ports
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}, a.cert, key.Public(), a.key)
}

// write writes one PEM block, for the owner's eyes only.
func write(path, kind string, der []byte) error {
	return os.WriteFile(path, pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}), 0o600)
}
