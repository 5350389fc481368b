package history

import (
	"hash/maphash"
	"strings"
)

// stringTable interns strings as numbers: "" is 0, and the others count from 1. Each takes its length plus about 12
// bytes, and has no pointers for the garbage collector to follow.
type stringTable struct {
	blocks  []string        // each holds many strings, each preceded by its length
	builder strings.Builder // builds the last block
	offsets []uint32        // by number minus 1: the string's offset in the blocks
	slots   []uint32        // a hash table of numbers; 0 is a free slot
	seed    maphash.Seed
}

const textBlock = 1 << 20 // bytes

// intern returns the string's number, and assigns one if the string is new.
func (t *stringTable) intern(s string) uint32 {
	if s == "" {
		return 0
	}
	if 4*len(t.offsets) >= 3*len(t.slots) { // three quarters full
		t.grow()
	}
	slot := t.slot(s)
	if *slot == 0 {
		t.offsets = append(t.offsets, t.storeString(s))
		*slot = uint32(len(t.offsets))
	}
	return *slot
}

// find returns the string's number, and whether it has one.
func (t *stringTable) find(s string) (n uint32, known bool) {
	if s == "" || len(t.slots) == 0 {
		return 0, s == ""
	}
	n = *t.slot(s)
	return n, n != 0
}

// slot returns the hash table slot that holds the string's number, or the free slot for it.
func (t *stringTable) slot(s string) *uint32 {
	mask := uint64(len(t.slots) - 1)
	for i := maphash.String(t.seed, s) & mask; ; i = (i + 1) & mask {
		if n := t.slots[i]; n == 0 || t.lookup(n) == s {
			return &t.slots[i]
		}
	}
}

// grow doubles the hash table, or creates it.
func (t *stringTable) grow() {
	if len(t.slots) == 0 {
		t.seed = maphash.MakeSeed()
	}
	t.slots = make([]uint32, max(64, 2*len(t.slots)))
	mask := uint64(len(t.slots) - 1)
	for n := range t.offsets {
		i := maphash.String(t.seed, t.lookup(uint32(n+1))) & mask
		for t.slots[i] != 0 {
			i = (i + 1) & mask
		}
		t.slots[i] = uint32(n + 1)
	}
}

// longLengthMarker marks a length that is stored in the next four bytes.
const longLengthMarker = 255

// longHeaderBytes is the size of longLengthMarker and the length after it.
const longHeaderBytes = 5

// storeString stores the string and returns its offset. A block exceeds textBlock only if its last string does.
func (t *stringTable) storeString(s string) uint32 {
	if len(t.blocks) == 0 || t.builder.Len()+longHeaderBytes+len(s) > textBlock {
		t.builder.Reset()
		if len(t.blocks) > 0 { // the first block grows on demand, because most histories are short
			t.builder.Grow(max(textBlock, longHeaderBytes+len(s)))
		}
		t.blocks = append(t.blocks, "")
		if len(t.blocks) > 1<<32/textBlock {
			panic("the keys and values of a history take more than 4 GiB")
		}
	}
	last := len(t.blocks) - 1
	at := t.builder.Len()
	if n := len(s); n < longLengthMarker {
		t.builder.WriteByte(byte(n))
	} else {
		t.builder.Write([]byte{longLengthMarker, byte(n >> 24), byte(n >> 16), byte(n >> 8), byte(n)})
	}
	t.builder.WriteString(s)
	t.blocks[last] = t.builder.String()
	return uint32(last*textBlock + at)
}

// lookup returns the string with the number.
func (t *stringTable) lookup(n uint32) string {
	if n == 0 {
		return ""
	}
	at := t.offsets[n-1]
	text := t.blocks[at/textBlock][at%textBlock:]
	if text[0] < longLengthMarker {
		return text[1 : 1+int(text[0])]
	}
	length := int(text[1])<<24 | int(text[2])<<16 | int(text[3])<<8 | int(text[4])
	return text[longHeaderBytes : longHeaderBytes+length]
}
