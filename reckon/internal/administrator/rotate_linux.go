package administrator

import (
	"context"
	"crypto/tls"
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/certificate"
)

// trust makes the member trust only these authorities from its next start on. The undo function runs after that start.
// It verifies that the member accepts their certificates and refuses all others.
func (t task) trust(these ...certificate.Authority) (string, func(context.Context) error, error) {
	if err := t.Certificates.Trust(these...); err != nil {
		return "", nil, err
	}
	what := fmt.Sprintf("certificates of %d authorities", len(these))
	if len(these) == 1 {
		what = fmt.Sprintf("certificates of the %s authority only", these[0])
	}
	return "it accepts " + what + " from its next start on", func(context.Context) error {
		t.verifyHealAsync(func(ctx context.Context) (string, error) {
			return "it accepts " + what, eventually(ctx, func() error {
				for _, a := range []certificate.Authority{certificate.First, certificate.Second} {
					if err := t.checkTrust(ctx, a, slices.Contains(these, a)); err != nil {
						return err
					}
				}
				return nil
			})
		})
		return nil
	}, nil
}

// checkTrust checks that the member accepts a certificate of the authority if should is true, and refuses it otherwise.
func (t task) checkTrust(ctx context.Context, a certificate.Authority, should bool) error {
	own, err := t.Certificates.Of(reckon.Observer, a)
	if err != nil {
		return err
	}
	show := func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &own, nil }
	err = t.probeHTTPS(ctx, t.Hosts[t.otherMember()], &tls.Config{GetClientCertificate: show})
	unknown := err != nil && strings.Contains(err.Error(), "unknown certificate authority") // an alert of RFC 8446, for which Go has no type
	switch {
	case should && err != nil:
		return fmt.Errorf("%s refuses a certificate of the %s authority: %w", t.m.Name, a, err)
	case !should && !unknown:
		return fmt.Errorf("%s does not refuse a certificate of the %s authority (%v)", t.m.Name, a, err)
	}
	return nil
}

// renew gives every host a certificate of the second authority, and confirms that with a handshake with each running
// member.
func (t task) renew(ctx context.Context) (string, func(context.Context) error, error) {
	hosts := append([]string{reckon.Observer}, t.Clients...)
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
		shown, err := t.serverCertificate(ctx, t.Hosts[t.otherMember()])
		if err != nil || shown.Issuer.CommonName != certificate.Second.Name() {
			return "", nil, fmt.Errorf("renew certificates: %s shows none of the second authority (%v)", name, err)
		}
	}
	return "all members show certificates of the second authority", t.noUndo, nil
}
