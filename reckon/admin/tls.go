package admin

import (
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/lib/certificate"
)

// A TLSSystem is a store that supports TLS.
type TLSSystem interface {
	// Certified returns which hosts present certificates in this run.
	Certified() reckon.Certificates
	// Shown returns the address at which the member presents its certificate.
	Shown(m reckon.Member) string
	// Trust gives the system the run's certificates. This process connects with the host's certificate. If host is
	// Observer, it accepts any certificate from members, because it only monitors them.
	Trust(s certificate.Store, host string)
}

// Observer is the name of the certificate that the runner and the debug prompt use.
const Observer = "observer"

// Trust gives the system the run's certificates, if it is a TLSSystem and the run uses TLS.
func Trust(s reckon.System, store certificate.Store, host string) {
	if c, ok := s.(TLSSystem); ok && store != "" {
		c.Trust(store, host)
	}
}
