package reckon

// Warner is a fault, a topology or a workload that its flags can make do less than its name promises.
type Warner interface {
	// Warnings returns a sentence for each such surprise, with the flag that avoids it.
	Warnings(Setting) []string
}
