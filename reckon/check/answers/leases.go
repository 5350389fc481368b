package answers

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// A lease holds what the answers show of a lease.
type lease struct {
	renewal   Answer        // the grant or acknowledged renewal that was sent last
	revoked   time.Duration // when its first revocation was sent
	key       string        // its first key to be deleted
	deletedAt int64         // the revision of that deletion; 0 if there was none
}

func (c *checker) lease(id int64) *lease {
	if c.leases[id] == nil {
		c.leases[id] = &lease{revoked: never}
	}
	return c.leases[id]
}

// trackLeases notes what the answer shows of leases and their keys.
func (c *checker) trackLeases(a *Answer) {
	switch a.Kind {
	case Renewed:
		c.renewals++
		if l := c.lease(a.Lease); a.Call >= l.renewal.Call {
			l.renewal = *a
		}
	case Revoking:
		l := c.lease(a.Lease)
		l.revoked = min(l.revoked, a.Call)
	}
	c.trackLeasedKeys(a.Keys)
	for _, r := range a.Ranges {
		c.trackLeasedKeys(r.Keys)
	}
}

// trackLeasedKeys looks up the ends of the keys' leases. In a run, nobody deletes a key that has a lease, so only the
// end of that lease can. A refused renewal is not taken for the end, because a deposed leader may refuse wrongly.
func (c *checker) trackLeasedKeys(keys []Key) {
	for _, k := range keys {
		if k.Lease == 0 {
			continue
		}
		later := c.log.between(Range{Key: k.Key}, k.Revision+1, c.log.last)
		if len(later) == 0 || !later[0].Deleted {
			continue
		}
		if l := c.lease(k.Lease); l.deletedAt == 0 || later[0].Revision < l.deletedAt {
			l.key = k.Key
			l.deletedAt = later[0].Revision
		}
	}
}

// checkLeases checks that no lease ended early. A lease had ended once any client got the revision of that.
func (c *checker) checkLeases() {
	for _, id := range slices.Sorted(maps.Keys(c.leases)) {
		l := c.leases[id]
		if l.deletedAt == 0 || l.renewal.Kind != Renewed {
			continue
		}
		ended := c.known.at(l.deletedAt)
		ttl := time.Duration(l.renewal.TTL) * time.Second
		if ended >= l.revoked || ended >= l.renewal.Call+ttl {
			continue
		}
		when := human.Duration(ended-l.renewal.Call) + " after"
		if ended < l.renewal.Call {
			when = human.Duration(l.renewal.Call-ended) + " before"
		}
		brief := fmt.Sprintf("key %s was deleted %s %s renewed its lease for %s",
			l.key, when, nodeOf(&l.renewal), human.Duration(ttl))
		c.add(violation{leasesAreKept, ended, brief, fmt.Sprintf(
			"%s: it was deleted at revision %d, and nobody revoked the lease of %s", brief, l.deletedAt, l.renewal.Client)})
	}
}
