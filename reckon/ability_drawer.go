package reckon

// Drawer is a fault that injects other faults, which it draws at random.
type Drawer interface {
	// Candidates returns the names of the faults that it draws from.
	Candidates() []string
}
