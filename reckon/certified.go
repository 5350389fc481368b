package reckon

import "github.com/reckon-bench/reckon/reckon/certificate"

// Certified is a System whose hosts can show each other certificates.
type Certified interface {
	// Certified returns who does in this run.
	Certified() Certificates
	// Shown returns the address at which the member shows its certificate.
	Shown(m Member) string
	// Trust gives the system the run's certificates. This process connects with those of the host;
	// with Observer's it accepts whatever members show, as it watches what they do.
	Trust(s certificate.Store, host string)
}

// Certificates says who shows certificates.
type Certificates struct {
	Members, Clients bool
	RSA              bool // the hosts' keys must be RSA; otherwise they are ECDSA
}

// Observer is the name of the certificate with which the run itself, and people at its prompt, come.
const Observer = "observer"

// Trust gives the system the run's certificates, where it has any.
func Trust(s System, store certificate.Store, host string) {
	if c, ok := s.(Certified); ok && store != "" {
		c.Trust(store, host)
	}
}
