package stream

import (
	"sync"
)

// The text consists of words whose frequencies follow the Zipf-Mandelbrot law: the word of rank r has a
// weight of 1/(r+zipfShift). With these parameters the ratios of lz4 -1, gzip -6 and zstd -3 relate as about
// 1 : 1.5 : 1.75, as they do for source code and logs. Of six kinds of text tried, this one came closest.
const (
	corpusSize     = 16 << 20
	vocabularySize = 60_000
	zipfShift      = 20
	tableBits      = 20
	corpusKey      = DrawKey(0x7265636b6f6e2031)
)

// corpus returns the text, which is the same for every seed.
var corpus = sync.OnceValue(func() []byte {
	vocabulary := make([][]byte, vocabularySize)
	for i := range vocabulary {
		k := corpusKey.Sub(uint64(i))
		w := make([]byte, 2+DrawBelow(k.At(0), 9), 12)
		for j := range w {
			u := k.At(uint64(j) + 1)
			w[j] = 'a' + byte(min(DrawBelow(u, 26), DrawBelow(u<<32, 26))) // letters are not equally frequent
		}
		vocabulary[i] = append(w, ' ')
	}
	table := zipfTable()
	text := make([]byte, 0, corpusSize+16)
	for i := uint64(0); len(text) < corpusSize; i++ {
		text = append(text, vocabulary[table[corpusKey.At(i)>>(64-tableBits)]]...)
	}
	return text[:corpusSize]
})

// zipfTable returns a table that maps tableBits uniform bits to the rank of a word.
func zipfTable() []uint16 {
	var sum uint64
	weight := func(r uint64) uint64 { return 1 << 40 / (r + zipfShift) }
	for r := range uint64(vocabularySize) {
		sum += weight(r)
	}
	table := make([]uint16, 1<<tableBits)
	r := uint64(0)
	cumulative := weight(0)
	for i := range table {
		for uint64(i) >= DrawMulDiv(cumulative, 1<<tableBits, sum) && r < vocabularySize-1 {
			r++
			cumulative += weight(r)
		}
		table[i] = uint16(r)
	}
	return table
}
