// Command tables prints the tables that compare gossip with etcd, and draws how fast nodes catch up after a heal.
//
//	tables FIGURE.svg MATRIX...
//
// Each MATRIX is a result directory of reckon matrix. Unfinished and inconclusive runs are listed and left out.
package main

import (
	"fmt"
	"os"
	"strings"

	"github.com/reckon-bench/reckon/reckon/machine/files"
)

func main() {
	if len(os.Args) < 3 {
		fmt.Fprintln(os.Stderr, "usage: tables FIGURE.svg MATRIX...")
		os.Exit(2)
	}
	if err := printTables(os.Args[1], os.Args[2:]); err != nil {
		fmt.Fprintln(os.Stderr, "tables:", err)
		os.Exit(1)
	}
}

func printTables(figure string, matrices []string) error {
	var runs []run
	skipped := 0
	for _, m := range matrices {
		for _, d := range files.Glob(m, "cells/*") {
			r, err := readRun(d)
			if err != nil {
				fmt.Fprintf(os.Stderr, "left out: %s: %v\n", d, err)
				skipped++
				continue
			}
			runs = append(runs, r)
		}
	}
	if len(runs) == 0 {
		return fmt.Errorf("no finished run in %s", strings.Join(matrices, ", "))
	}
	b, err := drawHeals(runs)
	if err != nil {
		return fmt.Errorf("draw heals: %w", err)
	}
	if err := os.WriteFile(figure, b, 0o644); err != nil {
		return err
	}
	fmt.Println(describeRuns(runs, skipped))
	fmt.Println("Parentheses hold 95 % intervals.")
	for _, section := range []struct{ caption, tables string }{
		{"Latency without faults. Compare it only where the guarantees are equal.", latencyTables(runs)},
		{"Percentage of the worst client's operations that succeeded within a second, during the fault.",
			availabilityTable(runs)},
		{"A write is overwritten unseen if the client that replaced it had not read it.", stalenessTables(runs)},
		{"How long reads stayed stale after a node was cut off for a second.", healTable(runs)},
		{"Cost at " + scalingRate + " operations a second, so idle costs are a large part. " +
			"Bytes exclude TCP and IP headers.", costTables(runs)},
	} {
		fmt.Printf("\n%s\n\n%s\n", section.caption, strings.TrimSpace(section.tables))
	}
	return nil
}
