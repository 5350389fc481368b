package core

// group is a set of members, with one bit for each index. If members share an index, a push may skip one of them, and
// anti-entropy then delivers the entry.
type group [2]uint64

// Add includes the member.
func (g *group) Add(m *Member) { g[m.Index>>6&1] |= 1 << (m.Index & 63) }

// Has reports whether the member is included, or one of the same index.
func (g *group) Has(m *Member) bool { return m.Index > 0 && g[m.Index>>6&1]>>(m.Index&63)&1 == 1 }
