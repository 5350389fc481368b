package answers

import (
	"cmp"
	"fmt"

	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// checkRead checks that a read is not stale, and compares each of its ranges with the history.
func (c *checker) checkRead(a *Answer) {
	if known := c.known.at(a.Store + 1); known < a.Call {
		key := root
		if len(a.Ranges) > 0 {
			key = a.Ranges[0].Key
		}
		brief := fmt.Sprintf("%s read key %s at revision %d, %s after a newer one was known",
			nodeOf(a), key, a.Store, human.Duration(a.Call-known))
		c.add(violation{readsAreFresh, a.Return, brief, "for " + a.Client + ", " + brief})
	}
	for _, r := range a.Ranges {
		revision := cmp.Or(r.At, a.Store)
		if revision > c.log.last {
			continue
		}
		c.reads++
		if r.Key == root && r.End != "" {
			c.listedBy[a.Node] = true
		}
		what := fmt.Sprintf("%s read %s through %s at revision %d", a.Client, r, nodeOf(a), revision)
		if key, unordered := firstOutOfOrder(r.Keys); unordered {
			brief := fmt.Sprintf("%s returned a range in the wrong order, at key %s", nodeOf(a), key)
			c.add(violation{readsAreRight, a.Return, brief, what + ", and got key " + key + " out of order"})
		} else if d := compareKeys(r.Keys, c.log.state(r, revision), byName); d != nil {
			c.add(d.violation(readsAreRight, a, "answer", what))
		}
	}
}

// firstOutOfOrder returns the first key that does not sort after its predecessor.
func firstOutOfOrder(keys []Key) (key string, found bool) {
	for i := 1; i < len(keys); i++ {
		if keys[i].Key <= keys[i-1].Key {
			return keys[i].Key, true
		}
	}
	return "", false
}

// checkWrite checks that a write got a new revision, and that the history has its puts there.
func (c *checker) checkWrite(a *Answer) {
	c.writes++
	if known := c.known.at(a.Store); known < a.Call {
		brief := fmt.Sprintf("%s acknowledged a write at revision %d, %s after that revision was known",
			nodeOf(a), a.Store, human.Duration(a.Call-known))
		c.add(violation{writesAreKept, a.Return, brief, "for " + a.Client + ", " + brief})
	}
	if a.Store > c.log.last {
		return
	}
	for _, put := range a.Keys {
		stored := c.log.between(Range{Key: put.Key}, a.Store, a.Store)
		if len(stored) == 1 { // a put's response has neither
			put.Version, put.Created = stored[0].Version, stored[0].Created
		}
		if d := compareKeys([]Key{put}, stored, byName); d != nil {
			what := fmt.Sprintf("%s wrote through %s at revision %d", a.Client, nodeOf(a), a.Store)
			c.add(d.violation(writesAreKept, a, "answer", what))
		}
	}
}
