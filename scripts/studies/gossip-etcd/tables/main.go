// Command tables writes the tables that compare gossip with etcd into a page, and a figure beside it.
//
//	tables PAGE MATRIX...
//
// Each MATRIX is a result directory of reckon matrix. Unfinished and inconclusive runs are listed and left out.
package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/scripts/studies/internal/page"
)

func main() {
	if len(os.Args) < 3 {
		fmt.Fprintln(os.Stderr, "usage: tables PAGE MATRIX...")
		os.Exit(2)
	}
	if err := writeTables(os.Args[1], os.Args[2:]); err != nil {
		fmt.Fprintln(os.Stderr, "tables:", err)
		os.Exit(1)
	}
}

func writeTables(doc string, matrices []string) error {
	var runs []run
	skipped := 0
	for _, m := range matrices {
		dirs, err := filepath.Glob(filepath.Join(m, "cells", "*"))
		if err != nil {
			return err
		}
		slices.Sort(dirs)
		for _, d := range dirs {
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
	if err := os.WriteFile(filepath.Join(filepath.Dir(doc), "gossip-etcd-heals.svg"), b, 0o644); err != nil {
		return err
	}
	return page.Fill(doc, map[string]string{
		"runs":         describeRuns(runs, skipped),
		"latency":      latencyTables(runs),
		"availability": availabilityTable(runs),
		"differences":  stalenessTables(runs),
		"cost":         costTables(runs),
		"heals":        healTable(runs),
	})
}
