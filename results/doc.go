// Package results reads and writes what a run leaves: its directory on disk (Dir), the plan that it
// carried out (PlanFile), and its numbers (Summary). The packages below it judge and show runs from their
// directories alone: on any operating system, without root, network or a second run, as often as one likes.
//
// # What to read first
//
// Judge.Conclude in package judge, which reads one run and checks it.
//
// # Where things are
//
//	validity numbers summary figure report  one run: validity checks, numbers, verdict and text, plots, page
//	canvas page                             what figures are drawn on; the look of all pages
//	series study                            making many runs, and going on after an interrupt
//	matrix compare archive twin joint       reading many runs; measure has what is compared
//	novelty search simplify zoo             what hunt, search, shrink and zoo decide
//	export foreign robustness junit         the formats of other programs
//
// # How to test only this
//
//	go test -short ./results/...
//	scripts/ci/rejudge OLD NEW   # two builds say the same of the same runs
//
// # What may change freely
//
// Everything but Summary, and the keys and columns of files (docs/reference/compatibility.md). The record (ops.jsonl,
// events.jsonl, changes.jsonl and passes.jsonl) is only appended to while the run lasts, and what is derived
// from it can be thrown away. Nothing here knows a runner.
package results
