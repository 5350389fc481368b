package recon

import (
	"github.com/reckon-bench/reckon/systems/gossip/internal/codec"
)

// sketchIndex is the Index of riblt. The first answer has as many symbols as the expected difference
// takes on average, at least firstSymbols; later ones what the symbols so far say of its size.
type sketchIndex struct {
	code   ibltCode
	sketch *ibltSketch
	count  int64
}

const (
	firstSymbols = 32
	// answerSymbols bounds one answer: some 110 kB.
	answerSymbols = 8192
)

func newSketchIndex(salt uint64, symbols int) *sketchIndex {
	code := newIBLTCode(salt)
	return &sketchIndex{code: code, sketch: newIBLTSketch(code, symbols)}
}

func (s *sketchIndex) Add(id uint64) {
	s.sketch.Add(id)
	s.count++
}

func (s *sketchIndex) Remove(id uint64) {
	s.sketch.Remove(id)
	s.count--
}

// View keeps the sketch as it is: later symbols of an exchange must be those of the same set.
func (s *sketchIndex) View() View {
	return &symbolView{sketch: s.sketch.Clone(), count: s.count}
}

func (s *sketchIndex) Opening(expected int) []byte {
	ask := min(initialSymbolCount(expected), answerSymbols, s.sketch.Len())
	return codec.AppendUint(codec.AppendUint(nil, 0), uint64(ask))
}

// initialSymbolCount returns how many symbols are asked for first.
func initialSymbolCount(expected int) int {
	return max(firstSymbols, int(symbolsPerID*float64(expected)))
}

func (s *sketchIndex) Find(expected int) Finder {
	return &symbolFinder{
		decoder:   newIBLTDecoder(s.code, s.sketch.Len()),
		local:     s.sketch.Clone(),
		nextCount: initialSymbolCount(expected),
	}
}

type symbolView struct {
	sketch *ibltSketch
	count  int64
}

// Answer sends the symbols that are asked for by the first and their number, with the number of
// ids.
func (v *symbolView) Answer(query []byte) ([]byte, error) {
	r := codec.NewReader(query)
	first := r.Uint()
	n := r.Uint()
	if r.End() != nil {
		return nil, errMalformed
	}
	first = min(first, uint64(v.sketch.Len()))
	symbols := v.sketch.Symbols(int(first), int(min(n, answerSymbols)))
	b := codec.AppendUint(nil, uint64(v.count))
	return appendIBLT(b, symbols, int(first), v.count), nil
}

type symbolFinder struct {
	decoder   *ibltDecoder
	local     *ibltSketch
	nextCount int

	lastResort    bool    // there is no other method to fall back on
	net           float64 // how many more ids the other set has, by symbol 0
	spread, scale float64 // sums over the symbols: squared deviations of their counts, and those that one id causes
}

// symbolsPerID is how many symbols an id of a difference takes on average, where it is not small.
const symbolsPerID = 1.4

func (f *symbolFinder) Query() []byte {
	if f.decoder.Done() {
		return nil
	}
	b := codec.AppendUint(nil, uint64(f.decoder.Len()))
	return codec.AppendUint(b, uint64(min(f.nextCount, answerSymbols, f.local.Len()-f.decoder.Len())))
}

func (f *symbolFinder) Answered(answer []byte) error {
	r := codec.NewReader(answer)
	count := r.Uint()
	symbols, err := parseIBLT(r.Rest(), f.decoder.Len(), int64(count))
	if r.Err() != nil || err != nil || len(symbols) == 0 {
		return errMalformed
	}
	for _, s := range symbols {
		if f.decoder.Done() {
			return nil
		}
		if f.decoder.Len() == f.local.Len() || f.decoder.Failed() {
			return ErrTooLarge
		}
		f.updateEstimate(s)
		f.decoder.Add(s, f.local.At(f.decoder.Len()))
	}
	if !f.decoder.Done() && f.decoder.Len() >= f.local.Len() {
		return ErrTooLarge
	}
	if f.shouldUseFilters(count) {
		return ErrTooLarge
	}
	f.planNextQuery()
	return nil
}

// minIDsForFilters is the smallest set for which filters may be cheaper than symbols.
const minIDsForFilters = 8192

// shouldUseFilters reports whether the difference seems to be more than a sixth of the larger set, or more than
// the sketch can hold: Filtered finds it with fewer bytes.
func (f *symbolFinder) shouldUseFilters(remote uint64) bool {
	if f.lastResort || f.decoder.Done() || f.scale == 0 || f.decoder.Len() < firstSymbols {
		return false
	}
	size := f.spread / f.scale
	ids := float64(max(int64(remote), f.local.At(0).Count))
	return ids >= minIDsForFilters && size > min(ids/6, float64(f.local.Len())/symbolsPerID)
}

// updateEstimate adds the symbol to the estimate of the difference's size d. Each of its ids is part of symbol i with
// probability p, so the difference of the counts has variance d p (1-p) around p times the net count.
func (f *symbolFinder) updateEstimate(s ibltSymbol) {
	i := f.decoder.Len()
	off := float64(s.Count - f.local.At(i).Count)
	if i == 0 {
		f.net = off
		return
	}
	p := 1 / (1 + float64(i)/2)
	off -= f.net * p
	f.spread += off * off
	f.scale += p * (1 - p)
}

// planNextQuery decides how many symbols to ask for next. The estimate is rough while there are few symbols,
// so a large difference is approached in two steps; near its end the steps are small.
func (f *symbolFinder) planNextQuery() {
	have := f.decoder.Len()
	want := have + max(firstSymbols/2, have/12)
	if f.scale > 0 {
		target := int(symbolsPerID * f.spread / f.scale)
		if have < target*3/5 {
			target = target * 4 / 5
		}
		want = max(want, min(target, 64*have))
	}
	f.nextCount = want - have
}

func (f *symbolFinder) Difference() (remote, local []uint64) { return f.decoder.Difference() }
