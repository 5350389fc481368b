package results

// Kibishii summarises the passes of Kibishii's workers; a run without them has none.
type Kibishii struct {
	Generate PassCount `json:"generate"`
	Verify   PassCount `json:"verify"`

	Files int64 `json:"verified_files"` // files found intact, over all passes
	Bytes int64 `json:"verified_bytes"`
	// Checked counts the files that verify passes found intact, missing, corrupted or extra. It includes passes that
	// failed.
	Checked int64 `json:"checked_files"`

	// Missing, Corrupted and Extra count the damage that verification found, over all passes. A pass that failed for
	// another reason may have left its tree half written.
	Missing   int64         `json:"missing"`
	Corrupted int64         `json:"corrupted"`
	Extra     int64         `json:"extra"`
	Damaged   []DamagedPath `json:"damaged"` // the first hundred damaged paths, without duplicates
	// DamagedMore counts the damaged paths that are not listed. A worker reports at most a hundred per pass.
	DamagedMore int64 `json:"damaged_more"`

	// Time is measured from a command until the last worker completes it. It covers the successful passes of the load.
	Time PassTimes `json:"time_ms"`
	// Standstill is the longest time in which a pass of the load had work left, but none of its keys changed. It is
	// null if there was no pass.
	Standstill ByPhase[*float64] `json:"longest_standstill_ms"`
	Retries    int               `json:"retries"` // retries of requests to the store
}

// PassCount counts the passes of one command by outcome.
type PassCount struct {
	OK      int `json:"ok"`
	Failed  int `json:"failed"`
	Unknown int `json:"unknown"` // passes whose end was not observed
}

// DamagedPath is the first damage that was found at a path.
type DamagedPath struct {
	Node string  `json:"node"`
	Path string  `json:"path"`
	What string  `json:"what"`
	At   float64 `json:"at_s"` // the end of the pass that found it
}

// ByPhase has a value for each phase of the load. A pass or an operation counts as "during" if any part of it overlaps
// the time from the first injection to the last heal, because a fault also delays work that is already in progress.
type ByPhase[T any] struct {
	All    T `json:"all"`
	Before T `json:"before"`
	During T `json:"during"`
	After  T `json:"after"`
}

// PassTimes are in milliseconds. A phase without passes is null.
type PassTimes = ByPhase[*PassTime]

// PassTime has exact quantiles of the durations of passes, by nearest rank.
type PassTime struct {
	N   int     `json:"n"`
	P50 float64 `json:"p50"`
	Max float64 `json:"max"`
}
