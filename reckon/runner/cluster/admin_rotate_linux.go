package cluster

import (
	"context"
	"crypto/tls"
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/lib/certificate"
)

// trust makes the member trust only these authorities from its next start on. The undo function runs after that start.
// It verifies that the member accepts their certificates and refuses all others.
func (t task) trust(authorities ...certificate.Authority) (string, undoFunc, error) {
	if err := t.Certificates.Trust(authorities...); err != nil {
		return "", nil, err
	}
	what := fmt.Sprintf("certificates of %d authorities", len(authorities))
	if len(authorities) == 1 {
		what = fmt.Sprintf("certificates of the %s authority only", authorities[0])
	}
	return "it accepts " + what + " from its next start on", func(context.Context) error {
		t.verifyHealAsync(func(ctx context.Context) (string, error) {
			return "it accepts " + what, eventually(ctx, func() error {
				for _, a := range []certificate.Authority{certificate.First, certificate.Second} {
					if err := t.checkTrust(ctx, a, slices.Contains(authorities, a)); err != nil {
						return err
					}
				}
				return nil
			})
		})
		return nil
	}, nil
}

// checkTrust checks that the member accepts a certificate of the authority if it is trusted, and refuses it otherwise.
func (t task) checkTrust(ctx context.Context, a certificate.Authority, trusted bool) error {
	cert, err := t.Certificates.Of(admin.Observer, a)
	if err != nil {
		return err
	}
	getCert := func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &cert, nil }
	err = t.probeHTTPS(ctx, t.Hosts[t.otherMember()], &tls.Config{GetClientCertificate: getCert})
	// An alert of RFC 8446, for which Go has no type.
	unknown := err != nil && strings.Contains(err.Error(), "unknown certificate authority")
	switch {
	case trusted && err != nil:
		return fmt.Errorf("%s refuses a certificate of the %s authority: %w", t.m.Name, a, err)
	case !trusted && !unknown:
		return fmt.Errorf("%s does not refuse a certificate of the %s authority (%v)", t.m.Name, a, err)
	}
	return nil
}

// renew gives every host a certificate of the second authority, and confirms that with a handshake with each running
// member.
func (t task) renew(ctx context.Context) (string, undoFunc, error) {
	hosts := append([]string{admin.Observer}, t.Clients...)
	for _, m := range t.Members {
		hosts = append(hosts, m.Name)
	}
	for _, h := range hosts {
		if err := t.Certificates.Renew(h, certificate.Second); err != nil {
			return "", nil, err
		}
	}
	for _, name := range t.Running() {
		t := t
		t.m = t.member(name)
		cert, err := t.serverCertificate(ctx, t.Hosts[t.otherMember()])
		if err != nil || cert.Issuer.CommonName != certificate.Second.Name() {
			return "", nil, fmt.Errorf("renew certificates: %s shows none of the second authority (%v)", name, err)
		}
	}
	return "all members show certificates of the second authority", t.noUndo, nil
}
