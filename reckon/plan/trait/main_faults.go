package trait

// Main names the faults of the main study, which reckon list shows first.
var Main = []string{"leader", "kill-n", "partial-partition", "intermittent-partial", "intermittent-full", "none"}
