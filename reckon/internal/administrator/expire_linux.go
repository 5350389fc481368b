package administrator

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

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/host"
)

// handshakeTime bounds one attempt to connect with TLS.
const handshakeTime = 2 * time.Second

// expire has the member show an expired certificate, which a handshake from another host confirms.
func (t task) expire(ctx context.Context) (string, func(context.Context) error, error) {
	return t.certify(ctx, t.m.Name, []string{t.m.Name}, func(ctx context.Context, expired bool) error {
		from := t.Hosts[t.other()]
		shown, err := t.shown(ctx, from)
		if err == nil && time.Now().After(shown.NotAfter) != expired {
			err = fmt.Errorf("%s shows %s a certificate that is valid until %s", t.m.Name, from.Name(), shown.NotAfter.Format(time.DateOnly))
		}
		return err
	})
}

// expireClients does the same for every client, whom members must then refuse.
func (t task) expireClients(ctx context.Context) (string, func(context.Context) error, error) {
	return t.certify(ctx, "every client", t.Clients, func(ctx context.Context, expired bool) error {
		t := t
		if t.silent() {
			if m, _, err := t.through(); err == nil {
				t.m = m
			}
		}
		for _, c := range t.Clients {
			err := t.accepts(ctx, t.Hosts[c])
			refused := err != nil && strings.Contains(err.Error(), "expired certificate") // an alert of RFC 8446, for which Go has no type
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

// certify replaces the certificates of the hosts by expired ones, and at the heal by the valid ones.
// seen returns an error while that has no effect. A member that another strike has just killed shows
// nothing.
func (t task) certify(ctx context.Context, who string, hosts []string, seen func(ctx context.Context, expired bool) error) (string, func(context.Context) error, error) {
	if _, err := t.exchange(hosts, 1); err != nil {
		return "", nil, err
	}
	bounded, cancel := context.WithTimeout(ctx, t.Bound)
	defer cancel()
	when := ""
	err := eventually(bounded, func() error {
		err := seen(bounded, true)
		if err != nil && t.silent() {
			when, err = ", once "+t.m.Name+" answers again", nil
		}
		return err
	})
	if err != nil {
		_, left := t.exchange(hosts, -1)
		return "", nil, errors.Join(err, left)
	}
	return who + " shows an expired certificate" + when, func(context.Context) error {
		others, err := t.exchange(hosts, -1)
		if err != nil {
			return err
		}
		if others {
			t.healed(who + " still shows an expired certificate, because of another fault")
			return nil
		}
		t.observe(func(ctx context.Context) (string, error) { // the member may only be starting
			if err := eventually(ctx, func() error { return seen(ctx, false) }); err != nil {
				return "", fmt.Errorf("heal: %w", err)
			}
			return who + " shows a valid certificate again", nil
		})
		return nil
	}, nil
}

// exchange has one strike more, or less, want the hosts' certificates to have expired, and reports whether any
// still does.
func (o *Administrator) exchange(hosts []string, strikes int) (expired bool, err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, h := range hosts {
		n := max(0, o.expired[h]+strikes)
		if failed := o.Certificates.Expire(h, n > 0); failed != nil {
			err = errors.Join(err, failed)
			continue
		}
		o.expired[h] = n
		expired = expired || n > 0
	}
	return expired, err
}

// silent reports whether the member does not answer.
func (t task) silent() bool { return !slices.Contains(t.Running(), t.m.Name) }

// address returns where the member shows its certificate.
func (t task) address() string { return t.Can.Certified.Shown(t.m) }

// shown returns the certificate that the member shows to the host.
func (t task) shown(ctx context.Context, from *host.Host) (*x509.Certificate, error) {
	c, err := t.Certificates.Config(reckon.Observer)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, handshakeTime)
	defer cancel()
	conn, err := from.Dial(ctx, "tcp", t.address())
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	c.InsecureSkipVerify = true // to look at whatever it is
	secure := tls.Client(conn, c)
	if err := secure.HandshakeContext(ctx); err != nil {
		return nil, err
	}
	return secure.ConnectionState().PeerCertificates[0], nil
}

// accepts returns an error if the member does not answer the client, by its certificate.
func (t task) accepts(ctx context.Context, from *host.Host) error {
	c, err := t.Certificates.Config(from.Name())
	if err != nil {
		return err
	}
	return t.answers(ctx, from, c)
}

// answers returns an error if the member does not answer whoever comes so from the host.
func (t task) answers(ctx context.Context, from *host.Host, c *tls.Config) error {
	c.InsecureSkipVerify = true // the member's own may have expired as well
	ctx, cancel := context.WithTimeout(ctx, handshakeTime)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://"+t.address()+"/version", nil)
	if err != nil {
		return err
	}
	client := http.Client{Transport: &http.Transport{DialContext: from.Dial, TLSClientConfig: c, DisableKeepAlives: true}}
	resp, err := client.Do(req)
	if err != nil {
		return err
	}
	return resp.Body.Close()
}
