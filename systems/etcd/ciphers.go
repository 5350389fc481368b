package etcd

import (
	"fmt"
	"slices"
	"strings"
)

// cipherSuites returns the suites that --etcd-flag gives the member.
func (e *etcd) cipherSuites(member string) []string {
	return strings.FieldsFunc(e.flagOf(member, "cipher-suites"), func(r rune) bool { return r == ',' })
}

// usableSuite reports whether gRPC can use the suite with that kind of key, "RSA" or "ECDSA". HTTP/2 needs an
// ephemeral key exchange and an AEAD cipher (RFC 9113, appendix A).
func usableSuite(key string) func(suite string) bool {
	return func(suite string) bool {
		aead := strings.Contains(suite, "_GCM_") || strings.Contains(suite, "_CHACHA20_")
		return aead && strings.HasPrefix(suite, "TLS_ECDHE_"+key+"_")
	}
}

// needsRSA reports whether a member has cipher suites for RSA certificates, and none for ECDSA.
func (e *etcd) needsRSA() bool {
	return slices.ContainsFunc(e.configurations(), func(member string) bool {
		suites := e.cipherSuites(member)
		return slices.ContainsFunc(suites, usableSuite("RSA")) && !slices.ContainsFunc(suites, usableSuite("ECDSA"))
	})
}

// checkCipherSuites returns an error for a member that would start, but with which no handshake would succeed.
// TLS 1.3 has suites of its own, which cannot be configured.
func (e *etcd) checkCipherSuites() error {
	key := "ECDSA"
	if e.needsRSA() {
		key = "RSA"
	}
	for _, member := range e.configurations() {
		suites := e.cipherSuites(member)
		onlyTLS12 := e.flagOf(member, "tls-max-version") == "TLS1.2"
		if onlyTLS12 && len(suites) > 0 && !slices.ContainsFunc(suites, usableSuite(key)) {
			return fmt.Errorf("--etcd-flag cipher-suites=%s: gRPC can use none of these with TLS 1.2 and the run's %s "+
				"certificates; add one such as TLS_ECDHE_%[2]s_WITH_AES_128_GCM_SHA256", strings.Join(suites, ","), key)
		}
	}
	return nil
}
