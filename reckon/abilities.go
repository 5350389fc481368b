package reckon

// SystemAbilities lists the optional interfaces of a System. Each field is the system itself if it implements that
// interface, and nil otherwise.
type SystemAbilities struct {
	// How its program is found, set up and described.
	Preparer    Preparer
	Versioner   Versioner
	Validator   Validator
	Requirer    Requirer
	Placer      Placer
	Initializer Initializer
	Prefiller   Prefiller
	Certified   Certified
	Guest       Guest

	// How clients and people use it.
	PolicyDialer PolicyDialer
	Tooler       Tooler

	// Its guarantees, change history and state.
	Guarantor     Guarantor
	Historian     Historian
	Forgetter     Forgetter
	Teller        Teller
	Hasher        Hasher
	MetricsReader MetricsReader
	Measurer      Measurer

	// What an administrator can ask of it.
	Maintained      Maintained
	LeadershipMover LeadershipMover
}

// AbilitiesOf returns the optional interfaces that the system implements.
func AbilitiesOf(s System) SystemAbilities {
	return SystemAbilities{
		Preparer: as[Preparer](s), Versioner: as[Versioner](s), Validator: as[Validator](s), Requirer: as[Requirer](s),
		Placer: as[Placer](s), Initializer: as[Initializer](s), Prefiller: as[Prefiller](s),
		Certified: as[Certified](s), Guest: as[Guest](s),

		PolicyDialer: as[PolicyDialer](s), Tooler: as[Tooler](s),

		Guarantor: as[Guarantor](s), Historian: as[Historian](s), Forgetter: as[Forgetter](s),
		Teller: as[Teller](s), Hasher: as[Hasher](s), MetricsReader: as[MetricsReader](s), Measurer: as[Measurer](s),

		Maintained: as[Maintained](s), LeadershipMover: as[LeadershipMover](s),
	}
}

// WorkloadAbilities lists the optional interfaces of a Workload, as SystemAbilities does for a System.
type WorkloadAbilities struct {
	Preparer  Preparer
	Validator Validator

	// Beside the load.
	Preloader    Preloader
	FinalReader  FinalReader
	WatchStarter WatchStarter
	Launcher     Launcher
	TreeSizer    TreeSizer
	Fronted      Fronted
	Shield       Shield
}

// AbilitiesOfWorkload returns the optional interfaces that the workload implements.
func AbilitiesOfWorkload(w Workload) WorkloadAbilities {
	return WorkloadAbilities{
		Preparer: as[Preparer](w), Validator: as[Validator](w),
		Preloader: as[Preloader](w), FinalReader: as[FinalReader](w), WatchStarter: as[WatchStarter](w),
		Launcher: as[Launcher](w), TreeSizer: as[TreeSizer](w),
		Fronted: as[Fronted](w), Shield: as[Shield](w),
	}
}

// as returns v as a T, or nil.
func as[T any](v any) T {
	t, _ := v.(T)
	return t
}
