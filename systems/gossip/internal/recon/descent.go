package recon

import "github.com/reckon-bench/reckon/systems/gossip/internal/codec"

// A descent finds a difference by asking for ever smaller parts of the ids.
type descent[Part any] struct {
	todo                  []Part
	asked                 []Part // those that the last query asked for
	onlyRemote, onlyLocal []uint64
}

// query returns the query for the next parts, at most limit of them. It returns nil if none is left.
func (d *descent[Part]) query(limit int, appendPart func([]byte, Part) []byte) []byte {
	if len(d.todo) == 0 {
		return nil
	}
	n := min(len(d.todo), limit)
	d.asked, d.todo = d.todo[:n:n], d.todo[n:]
	b := codec.AppendUint(nil, uint64(n))
	for _, part := range d.asked {
		b = appendPart(b, part)
	}
	return b
}

// addDifference notes the ids of a part that only one side has.
func (d *descent[Part]) addDifference(remote, local []uint64) {
	remote, local = compare(remote, local)
	d.onlyRemote = append(d.onlyRemote, remote...)
	d.onlyLocal = append(d.onlyLocal, local...)
}

func (d *descent[Part]) Difference() (remote, local []uint64) { return d.onlyRemote, d.onlyLocal }
