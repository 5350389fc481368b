// Package grid crosses the ways of passing, which are thresholds, the nightly gate and compare, with ways of being
// broken. What must fail follows from what each fault does. All runs are simulated: make test-grid.
package grid
