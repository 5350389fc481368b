package results

// App holds the results of probing a user's application. Probing lasts from the start of the load until every instance
// serves again or the run stops waiting.
type App struct {
	Services []AppService `json:"services"`
	// Exits has every exit that no fault caused, in order.
	Exits []AppExit `json:"exits"`
	// Observed is absent if the system is no etcd, or the run ended before the rules were judged.
	Observed *AppObserved `json:"observed,omitempty"`
}

// An AppService is a program with one or more instances.
type AppService struct {
	Name string `json:"name"`
	// Longest is the longest outage of all instances together or, if there was none, their longest gap.
	Longest   AppGap        `json:"longest"`
	Instances []AppInstance `json:"instances"`
	// Leadership is absent without a leader probe.
	Leadership *AppLeadership `json:"leadership,omitempty"`
	// Unprobed says that the service has no probe, so an instance counts as serving while its process runs.
	Unprobed bool `json:"unprobed,omitempty"`
}

// An AppInstance is a service on one host.
type AppInstance struct {
	Name string `json:"name"` // "app on c1"
	// Longest is the longest outage or, if there was none, the longest gap.
	Longest AppGap `json:"longest"`
	// Failing lists the intervals from a failed probe to the next successful one.
	Failing [][2]float64 `json:"failing_s"`
	// Leading lists the intervals in which the instance reported that it was the leader.
	Leading [][2]float64 `json:"leading_s,omitempty"`
	// Answers lists the first ten different answers of its failed probes.
	Answers []AppAnswer `json:"answers,omitempty"`
}

// An AppGap is an interval in which fewer than half of the probes succeeded.
type AppGap struct {
	At     float64 `json:"at_s"`
	Length float64 `json:"length_ms"`
	// Outage says that the gap is long enough, and has enough probes, to be called an outage.
	Outage bool `json:"outage"`
	// Unfinished says that service had not come back when the probes ended.
	Unfinished bool `json:"unfinished,omitempty"`
}

// AppLeadership holds the results of a service's leader probes.
type AppLeadership struct {
	// None is the total time in which no instance reported that it was the leader.
	None float64 `json:"no_leader_ms"`
	// Several is the total time in which the probes prove that two or more instances considered themselves the leader.
	Several float64 `json:"two_leaders_ms"`
	// Overlaps lists the intervals that make up Several.
	Overlaps [][2]float64 `json:"two_leaders_s"`
}

// An AppExit is an exit of an instance.
type AppExit struct {
	Instance string  `json:"instance"`
	At       float64 `json:"at_s"`
	Status   string  `json:"status"`    // "exit status 1"
	LastLine string  `json:"last_line"` // names the private log; earlier releases quoted its last line
}
