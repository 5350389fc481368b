package history

import (
	"hash/maphash"
	"strings"
)

// stringTable interns strings as numbers: "" is 0, and the others count from 1. Each takes its length plus about 12
// bytes, and has no pointers for the garbage collector to follow.
type stringTable struct {
	texts []string // blocks of strings, each after its length
	text  strings.Builder
	at    []uint32 // by number, less 1: where the string is in texts
	slots []uint32 // a hash table of numbers; 0 is a free slot
	seed  maphash.Seed
}

const textBlock = 1 << 20 // bytes

// intern returns the string's number, and assigns one if the string is new.
func (w *stringTable) intern(s string) uint32 {
	if s == "" {
		return 0
	}
	if 4*len(w.at) >= 3*len(w.slots) {
		w.grow()
	}
	slot := w.slot(s)
	if *slot == 0 {
		w.at = append(w.at, w.storeString(s))
		*slot = uint32(len(w.at))
	}
	return *slot
}

// find returns the string's number, and whether it has one.
func (w *stringTable) find(s string) (n uint32, known bool) {
	if s == "" || len(w.slots) == 0 {
		return 0, s == ""
	}
	n = *w.slot(s)
	return n, n != 0
}

// slot returns the hash table slot that holds the string's number, or the free slot for it.
func (w *stringTable) slot(s string) *uint32 {
	mask := uint64(len(w.slots) - 1)
	for i := maphash.String(w.seed, s) & mask; ; i = (i + 1) & mask {
		if n := w.slots[i]; n == 0 || w.lookup(n) == s {
			return &w.slots[i]
		}
	}
}

func (w *stringTable) grow() {
	if len(w.slots) == 0 {
		w.seed = maphash.MakeSeed()
	}
	w.slots = make([]uint32, max(64, 2*len(w.slots)))
	mask := uint64(len(w.slots) - 1)
	for n := range w.at {
		i := maphash.String(w.seed, w.lookup(uint32(n+1))) & mask
		for w.slots[i] != 0 {
			i = (i + 1) & mask
		}
		w.slots[i] = uint32(n + 1)
	}
}

// longLengthMarker marks a length that is stored in the next four bytes.
const longLengthMarker = 255

// storeString stores the string and returns its offset. A block exceeds textBlock only if its last string does.
func (w *stringTable) storeString(s string) uint32 {
	if len(w.texts) == 0 || w.text.Len()+5+len(s) > textBlock {
		w.text.Reset()
		if len(w.texts) > 0 { // the first grows with what it holds: most histories are short
			w.text.Grow(max(textBlock, 5+len(s)))
		}
		if w.texts = append(w.texts, ""); len(w.texts) > 1<<32/textBlock {
			panic("the keys and values of a history take more than 4 GiB")
		}
	}
	last, at := len(w.texts)-1, w.text.Len()
	if n := len(s); n < longLengthMarker {
		w.text.WriteByte(byte(n))
	} else {
		w.text.Write([]byte{longLengthMarker, byte(n >> 24), byte(n >> 16), byte(n >> 8), byte(n)})
	}
	w.text.WriteString(s)
	w.texts[last] = w.text.String()
	return uint32(last*textBlock + at)
}

// lookup returns the string with the number.
func (w *stringTable) lookup(n uint32) string {
	if n == 0 {
		return ""
	}
	at := w.at[n-1]
	text := w.texts[at/textBlock][at%textBlock:]
	if text[0] < longLengthMarker {
		return text[1 : 1+int(text[0])]
	}
	return text[5 : 5+(int(text[1])<<24|int(text[2])<<16|int(text[3])<<8|int(text[4]))]
}
