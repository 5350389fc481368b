package reckon

// Timeline is a fault that consists of entries.
type Timeline interface {
	// Entry returns the entry at a position from 1, as in reckon.Strike.
	Entry(position int) TimelineEntry
}

// A TimelineEntry is what the user asked of one entry.
type TimelineEntry struct {
	Target    string // "" for the fault's own
	HasLength bool
	Draws     bool // its fault draws other faults at random
}
