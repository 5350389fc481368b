package history

// Phases returns the names of the phases of a complete run, in order. Workloads with workers have a phase of their own
// after settle. A cluster that did not settle, and whose data cannot be read, skips from settle to done.
func Phases() []string {
	return []string{"build", "probe", "start", "ready", "preload", "load", "drain", "settle", "final", "collect", "done"}
}
