package reckon

// ConfigAdvisor is a workload whose input also has settings of the store, which it does not apply.
type ConfigAdvisor interface {
	// ConfigAdvice returns notes for a run that imports no configuration file.
	ConfigAdvice() []string
}
