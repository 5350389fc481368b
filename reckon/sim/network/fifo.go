package network

// A fifo is a queue that reuses its memory. Its items have consecutive numbers, from first up to end.
type fifo[T any] struct {
	ring       []T // its length is a power of two
	first, end int
}

func (f *fifo[T]) len() int { return f.end - f.first }

// at returns the item of that number. The pointer is valid until the next push.
func (f *fifo[T]) at(number int) *T { return &f.ring[number&(len(f.ring)-1)] }

func (f *fifo[T]) front() *T { return f.at(f.first) }
func (f *fifo[T]) back() *T  { return f.at(f.end - 1) }

// push adds a zero item at the back, and returns it.
func (f *fifo[T]) push() *T {
	if f.len() == len(f.ring) {
		old := *f
		f.ring = make([]T, max(4, 2*len(old.ring)))
		for i := f.first; i < f.end; i++ {
			*f.at(i) = *old.at(i)
		}
	}
	f.end++
	return f.back()
}

func (f *fifo[T]) pop() {
	var zero T
	*f.front() = zero
	f.first++
}
