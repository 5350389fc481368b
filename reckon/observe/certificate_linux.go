package observe

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"time"
)

// certificateEnd returns when reckon's own certificate expires, as its file has it now: it may be renewed while the load
// lasts. It is zero where there is none.
func (s *Session) certificateEnd() (end time.Time) {
	secure := s.encryption()
	if secure == nil || secure.GetClientCertificate == nil {
		return end
	}
	c, err := secure.GetClientCertificate(new(tls.CertificateRequestInfo))
	if err != nil || len(c.Certificate) == 0 {
		return end // the first connection says why
	}
	leaf, err := x509.ParseCertificate(c.Certificate[0])
	if err != nil {
		return end
	}
	return leaf.NotAfter
}

// valid refuses a certificate that has expired: members would only say that something is bad about it.
func (s *Session) valid() error {
	if end := s.certificateEnd(); !end.IsZero() && !time.Now().Before(end) {
		return fmt.Errorf("--cert: the client's certificate expired at %s: members refuse it", clockTime(end))
	}
	return nil
}

func clockTime(t time.Time) string { return t.Local().Format("15:04:05 on 2 January 2006") }

// certificateNotes says that the certificate expires before the run is over.
func (s *Session) certificateNotes() []string {
	end := s.certificateEnd()
	over := time.Now().Add(s.Plan.Bounds.Ready + s.Plan.Options.Duration + s.Plan.Bounds.Settle)
	if end.IsZero() || !end.Before(over) {
		return nil
	}
	return []string{fmt.Sprintf("the client's certificate expires at %s, which may be before the run ends: then the load ends, unless the file has a new one", clockTime(end))}
}

// expire cuts the load short when the certificate expires: from then on members refuse connections, and would be blamed
// for it. Time is the wall clock's, as for whoever checks a certificate.
func (s *Session) expire(ctx context.Context) {
	for end := s.certificateEnd(); !end.IsZero(); end = s.certificateEnd() {
		left := time.Until(end)
		if left <= 0 {
			s.cut("reckon's own client certificate (--cert) expired at %s: members refuse its connections from then on", clockTime(end))
			return
		}
		select {
		case <-time.After(min(left, guardEvery)): // clocks may be set, and files replaced
		case <-ctx.Done():
			return
		}
	}
}
