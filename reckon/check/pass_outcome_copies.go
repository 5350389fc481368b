package check

// Workers copy their damaged files before the next pass overwrites them.
const (
	CopiesDir      = "damaged" // in the run's scratch directory, with a directory for each worker
	MaxCopiedBytes = 64 << 20  // of one worker
)
