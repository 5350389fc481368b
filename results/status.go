package results

// A Status is the verdict of a run. The zero value reads as unknown.
type Status string

const (
	// StatusValid: all checks passed, and every planned fault that had a target was injected, observed and healed.
	StatusValid Status = "valid"
	// StatusUnknown: a check could not decide, nothing was checked, or the run was cut short.
	StatusUnknown Status = "unknown"
	// StatusInconclusive: the harness or the machine failed, so the run is inconclusive.
	StatusInconclusive Status = "harness"
	// StatusInvalid: the system violated a guarantee.
	StatusInvalid Status = "invalid"
)

// Label returns the status as people read it: files call an inconclusive run "harness".
func (s Status) Label() string {
	if s == StatusInconclusive {
		return "inconclusive"
	}
	return s.String()
}

// rank orders statuses from good to bad.
func (s Status) rank() int {
	switch s {
	case StatusValid:
		return 0
	case StatusInconclusive:
		return 2
	case StatusInvalid:
		return 3
	}
	return 1
}

// Worst returns the worse of the two, over many runs: invalid, then inconclusive, then unknown, then
// valid.
func (s Status) Worst(t Status) Status {
	if t.rank() > s.rank() {
		return t
	}
	return s
}

// Exit returns the verdict's exit status: 0 valid, 1 invalid, 3 inconclusive, 4 unknown.
func (s Status) Exit() int {
	switch s {
	case StatusValid:
		return 0
	case StatusInvalid:
		return 1
	case StatusInconclusive:
		return 3
	}
	return 4
}

func (s Status) String() string {
	if s == "" {
		return string(StatusUnknown)
	}
	return string(s)
}
