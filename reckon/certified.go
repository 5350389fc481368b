package reckon

import "github.com/reckon-bench/reckon/reckon/lib/certificate"

// Certified is a System that supports TLS.
type Certified interface {
	// Certified returns which hosts present certificates in this run.
	Certified() Certificates
	// Shown returns the address at which the member presents its certificate.
	Shown(m Member) string
	// Trust gives the system the run's certificates. This process connects with the host's certificate. If host is
	// Observer, it accepts any certificate from members, because it only monitors them.
	Trust(s certificate.Store, host string)
}

// Certificates says which hosts present TLS certificates.
type Certificates struct {
	Members, Clients bool
	RSA              bool // the hosts' keys must be RSA; otherwise they are ECDSA
}

// Observer is the name of the certificate that the runner and the debug prompt use.
const Observer = "observer"

// Trust gives the system the run's certificates, if it is Certified and the run uses TLS.
func Trust(s System, store certificate.Store, host string) {
	if c, ok := s.(Certified); ok && store != "" {
		c.Trust(store, host)
	}
}
