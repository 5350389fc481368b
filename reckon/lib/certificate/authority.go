package certificate

import "crypto/tls"

// An Authority signs the certificates of a run's hosts.
type Authority string

// The authorities. Hosts begin with certificates of the first.
const (
	First  Authority = "first"
	Second Authority = "second"
)

// Name is how certificates name it as their issuer.
func (a Authority) Name() string { return "reckon, " + string(a) + " authority" }

// authority returns the file with the authority's own certificate.
func (s Store) authority(a Authority) string { return s.file("authority", string(a)) }

// Trust has members trust these authorities alone, from their next start on.
func (s Store) Trust(these ...Authority) error {
	var files []string
	for _, a := range these {
		files = append(files, s.authority(a))
	}
	return s.replace(s.CA(), files...)
}

// Renew has the host show a certificate of the authority from its next handshake on.
func (s Store) Renew(host string, by Authority) error {
	if err := s.replace(s.file(host, valid), s.file(host, string(by))); err != nil {
		return err
	}
	return s.Expire(host, false)
}

// Of returns the host's certificate of the authority, whichever it shows.
func (s Store) Of(host string, by Authority) (tls.Certificate, error) {
	return tls.LoadX509KeyPair(s.file(host, string(by)), s.Key(host))
}
