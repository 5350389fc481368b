package reckon

// SystemAbilities lists the optional interfaces of a System. Each field is the system itself if it implements that
// interface, and nil otherwise. A system may also be a [Describer]. Packages admin, external and plan have the
// interfaces that only some faults and commands need.
type SystemAbilities struct {
	// How its program is found, set up and described.
	Preparer    Preparer
	Versioner   Versioner
	Validator   Validator
	Requirer    Requirer
	Placer      Placer
	Initializer Initializer

	// How clients and people use it.
	PolicyDialer PolicyDialer
	ToolProvider ToolProvider

	// Its guarantees, change history and state.
	Guarantor     Guarantor
	Historian     Historian
	Hasher        Hasher
	MetricsReader MetricsReader

	// What an administrator can ask of it.
	LeadershipMover LeadershipMover
}

// AbilitiesOf returns the optional interfaces that the system implements.
func AbilitiesOf(s System) SystemAbilities {
	return SystemAbilities{
		Preparer: as[Preparer](s), Versioner: as[Versioner](s), Validator: as[Validator](s), Requirer: as[Requirer](s),
		Placer: as[Placer](s), Initializer: as[Initializer](s),

		PolicyDialer: as[PolicyDialer](s), ToolProvider: as[ToolProvider](s),

		Guarantor: as[Guarantor](s), Historian: as[Historian](s),
		Hasher: as[Hasher](s), MetricsReader: as[MetricsReader](s),

		LeadershipMover: as[LeadershipMover](s),
	}
}

// WorkloadAbilities lists the optional interfaces of a Workload, as SystemAbilities does for a System. A workload may
// also be a [Describer]. Package worker has the interfaces of one that runs processes of its own.
type WorkloadAbilities struct {
	Preparer  Preparer
	Validator Validator
	Noter     Noter
	Warner    Warner

	// Beside the load.
	Preloader    Preloader
	FinalReader  FinalReader
	WatchStarter WatchStarter
}

// AbilitiesOfWorkload returns the optional interfaces that the workload implements.
func AbilitiesOfWorkload(w Workload) WorkloadAbilities {
	return WorkloadAbilities{
		Preparer: as[Preparer](w), Validator: as[Validator](w), Noter: as[Noter](w), Warner: as[Warner](w),
		Preloader: as[Preloader](w), FinalReader: as[FinalReader](w), WatchStarter: as[WatchStarter](w),
	}
}

// as returns v as a T, or nil.
func as[T any](v any) T {
	t, _ := v.(T)
	return t
}
