package measure

// A kind is the nature of a measure. Thresholds, comparisons and the gate decide by it, and never by a heading.
type kind int

const (
	kindCount        kind = iota // events that a slow machine does not cause
	kindTimeoutCount             // events whose number changes if nodes or clients respond late
	kindOutage                   // a time for which the store, or a part of it, did not serve
	kindRecovery                 // a time from a heal until service resumed
	kindDegraded                 // a time for which service was below its usual level
	kindAppOutage                // a time for which an application did not serve
	kindLatency                  // the time that one operation, event or write to a disk took
	kindLinksAlone               // a latency that follows from the links
	kindDuration                 // any other time
	kindThroughput               // operations per second
	kindShare                    // a percentage of the operations
	kindUtilization              // a percentage of a capacity
	kindSize                     // megabytes
)

// scale returns the unit of the kind's measures, and their usual Quantity.
func (k kind) scale() (unit, quantity string) {
	switch k {
	case kindOutage, kindRecovery, kindDegraded, kindAppOutage:
		return "ms", "time"
	case kindLatency, kindLinksAlone:
		return "ms", "latency"
	case kindDuration:
		return "ms", ""
	case kindThroughput:
		return "/s", "throughput"
	case kindShare:
		return "%", "operations"
	case kindUtilization:
		return "%", ""
	case kindSize:
		return "MB", ""
	}
	return "", ""
}

// IsOutage reports whether the measure is a time for which the store did not serve, since a fault or since its heal.
func (m Measure) IsOutage() bool { return m.kind == kindOutage || m.kind == kindRecovery }

// IsThroughput reports whether the measure counts operations per second.
func (m Measure) IsThroughput() bool { return m.kind == kindThroughput }

// ShowsFailover reports whether a longer failover makes the measure worse by as much.
func (m Measure) ShowsFailover() bool { return m.kind == kindOutage || m.kind == kindAppOutage }

// DependsOnSpeed reports whether the measure is one of time or availability, which a starved machine makes worse.
// Lost data and the use of memory are not.
func (m Measure) DependsOnSpeed() bool { return m.kind != kindCount && m.kind != kindSize }

// IsSliced reports whether the measure has a selector.
func (m Measure) IsSliced() bool { return m.whole != nil }

// IsLatencyOfOps reports whether the measure is a statistic of the operations' latencies.
func (m Measure) IsLatencyOfOps() bool { return m.ops != nil }

// IsOfOneKind reports whether the measure is a latency of only the reads or only the writes.
func (m Measure) IsOfOneKind() bool { return m.ops != nil && m.ops.kind != "" }

// ErrorsInPhase returns the name of the share of unanswered operations in the phase of a latency.
func (m Measure) ErrorsInPhase() string { return Errors + m.ops.phase.name }
