package fleet

import (
	"crypto/sha256"
	"fmt"
)

// maxRemembered is how many entries a memory keeps at least. It takes a few megabytes.
const maxRemembered = 100_000

// A memory is the set of the latest commands or changes that a process has seen. Unlike etcd, it is never restored to
// an earlier state. The zero value is empty.
type memory struct {
	recent, older map[fingerprint]bool
}

type fingerprint [16]byte

func fingerprintOf(parts ...any) fingerprint {
	sum := sha256.Sum256(fmt.Appendln(nil, parts...))
	return fingerprint(sum[:16])
}

// add adds the entry, and reports whether it was there already.
func (m *memory) add(f fingerprint) (known bool) {
	known = m.recent[f] || m.older[f]
	if m.recent == nil || len(m.recent) == maxRemembered {
		m.recent, m.older = map[fingerprint]bool{}, m.recent
	}
	m.recent[f] = true
	return known
}
