package reckon

// A SlowLinksError refuses a plan because its links are too slow. A matrix leaves such a cell out, and runs the others.
type SlowLinksError struct {
	For string // ForLeader or ForClients
	Err error
}

// What links can be too slow for. The clients' limits are reckon's own, and say nothing about the store.
const (
	ForLeader  = "a leader"
	ForClients = "reckon's clients"
)

func (e SlowLinksError) Error() string { return e.Err.Error() }
