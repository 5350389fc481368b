package cluster

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/machine/host"
)

// handshakeTimeout bounds one attempt to connect with TLS.
const handshakeTimeout = 2 * time.Second

// expire gives the member an expired certificate, and confirms that with a handshake from another host.
func (t task) expire(ctx context.Context) (string, undoFunc, error) {
	return t.expireCertificates(ctx, t.m.Name, []string{t.m.Name}, func(ctx context.Context, expired bool) error {
		from := t.Hosts[t.otherMember()]
		cert, err := t.serverCertificate(ctx, from)
		if err == nil && time.Now().After(cert.NotAfter) != expired {
			err = fmt.Errorf("%s shows %s a certificate that is valid until %s",
				t.m.Name, from.Name(), cert.NotAfter.Format(time.DateOnly))
		}
		return err
	})
}

// expireClients gives every client an expired certificate, which members must then refuse.
func (t task) expireClients(ctx context.Context) (string, undoFunc, error) {
	return t.expireCertificates(ctx, "every client", t.Clients, func(ctx context.Context, expired bool) error {
		t := t
		if t.isUnresponsive() {
			if m, _, err := t.answeringPeer(); err == nil {
				t.m = m
			}
		}
		for _, c := range t.Clients {
			err := t.checkClientAccepted(ctx, t.Hosts[c])
			// An alert of RFC 8446, for which Go has no type.
			refused := err != nil && strings.Contains(err.Error(), "expired certificate")
			switch {
			case expired && !refused:
				return fmt.Errorf("%s does not refuse the expired certificate of %s (%v)", t.m.Name, c, err)
			case !expired && err != nil:
				return fmt.Errorf("%s refuses %s: %w", t.m.Name, c, err)
			}
		}
		return nil
	})
}

// expireCertificates replaces the hosts' certificates with expired ones, and restores the valid ones at the heal.
// verify returns an error until a replacement has taken effect. Expiry is not verified if the member does not answer, as
// another fault may have just killed it.
func (t task) expireCertificates(
	ctx context.Context, who string, hosts []string, verify func(ctx context.Context, expired bool) error,
) (string, undoFunc, error) {
	if _, err := t.adjustExpiry(hosts, 1); err != nil {
		return "", nil, err
	}
	verifyCtx, cancel := context.WithTimeout(ctx, t.Bound)
	defer cancel()
	caveat := ""
	err := eventually(verifyCtx, func() error {
		err := verify(verifyCtx, true)
		if err != nil && t.isUnresponsive() {
			caveat = ", once " + t.m.Name + " answers again"
			err = nil
		}
		return err
	})
	if err != nil {
		_, restoreErr := t.adjustExpiry(hosts, -1)
		return "", nil, errors.Join(err, restoreErr)
	}
	return who + " shows an expired certificate" + caveat, func(context.Context) error {
		stillExpired, err := t.adjustExpiry(hosts, -1)
		if err != nil {
			return err
		}
		if stillExpired {
			t.recordHeal(who + " still shows an expired certificate, because of another fault")
			return nil
		}
		t.verifyHealAsync(func(ctx context.Context) (string, error) { // the member may only be starting
			if err := eventually(ctx, func() error { return verify(ctx, false) }); err != nil {
				return "", fmt.Errorf("heal: %w", err)
			}
			return who + " shows a valid certificate again", nil
		})
		return nil
	}, nil
}

// adjustExpiry adds delta (1 or -1) to the number of faults that expire each host's certificate, and updates the
// certificates. It reports whether any of them is still expired.
func (a *Administrator) adjustExpiry(hosts []string, delta int) (expired bool, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, h := range hosts {
		n := max(0, a.expired[h]+delta)
		if expireErr := a.Certificates.Expire(h, n > 0); expireErr != nil {
			err = errors.Join(err, expireErr)
			continue
		}
		a.expired[h] = n
		expired = expired || n > 0
	}
	return expired, err
}

// isUnresponsive reports whether the member does not answer.
func (t task) isUnresponsive() bool { return !slices.Contains(t.Running(), t.m.Name) }

// tlsAddress returns the address at which the member serves TLS.
func (t task) tlsAddress() string { return t.System.(admin.TLSSystem).Shown(t.m) }

// serverCertificate returns the certificate that the member shows to the host.
func (t task) serverCertificate(ctx context.Context, from *host.Host) (*x509.Certificate, error) {
	c, err := t.Certificates.Config(admin.Observer)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, handshakeTimeout)
	defer cancel()
	conn, err := from.Dial(ctx, "tcp", t.tlsAddress())
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	c.InsecureSkipVerify = true // to inspect even an invalid certificate
	secure := tls.Client(conn, c)
	if err := secure.HandshakeContext(ctx); err != nil {
		return nil, err
	}
	return secure.ConnectionState().PeerCertificates[0], nil
}

// checkClientAccepted returns an error if the member does not answer a request with the host's client certificate.
func (t task) checkClientAccepted(ctx context.Context, from *host.Host) error {
	c, err := t.Certificates.Config(from.Name())
	if err != nil {
		return err
	}
	return t.probeHTTPS(ctx, from, c)
}

// probeHTTPS returns an error if the member does not answer an HTTPS request from the host with TLS config c.
func (t task) probeHTTPS(ctx context.Context, from *host.Host, c *tls.Config) error {
	c.InsecureSkipVerify = true // the member's own may have expired as well
	ctx, cancel := context.WithTimeout(ctx, handshakeTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://"+t.tlsAddress()+"/version", nil)
	if err != nil {
		return err
	}
	client := http.Client{Transport: &http.Transport{
		DialContext: from.Dial, TLSClientConfig: c, DisableKeepAlives: true,
	}}
	resp, err := client.Do(req)
	if err != nil {
		return err
	}
	return resp.Body.Close()
}
