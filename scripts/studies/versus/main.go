// Command versus works out the tables and figures of studies that compare stores. scripts/studies/stores/run calls it
// with the matrix.csv of its runs, and scripts/studies/gossip-etcd/run with recorded runs:
//
//	versus stores DOC [MATRIX.csv...]
//	versus DOC MATRIX...
//	versus upgrades DOC MATRIX...      the scoreboard of scripts/studies/upgrades/upgrades.yaml
//
// The runs of all passes are kept in a file beside DOC, which versus stores without a MATRIX.csv reads again.
//
// DOC is the page: each table goes between the comments <!-- NAME --> and <!-- end -->, and the
// figures beside it. Each MATRIX is a directory of
// reckon matrix; a run that was not finished, or whose record is not whole, is left out and named.
package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

func main() {
	if len(os.Args) < 3 {
		fmt.Fprintln(os.Stderr, "usage: versus stores DOC [MATRIX.csv...], or versus [upgrades] DOC MATRIX...")
		os.Exit(2)
	}
	var err error
	switch os.Args[1] {
	case "stores":
		err = writeStores(os.Args[2], os.Args[3:])
	case "upgrades":
		err = writeUpgrades(os.Args[2], os.Args[3:])
	default:
		err = write(os.Args[1], os.Args[2:])
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "versus:", err)
		os.Exit(1)
	}
}

func write(doc string, matrices []string) error {
	var runs []run
	left := 0
	for _, m := range matrices {
		dirs, err := filepath.Glob(filepath.Join(m, "cells", "*"))
		if err != nil {
			return err
		}
		slices.Sort(dirs)
		for _, d := range dirs {
			r, err := read(d)
			if err != nil {
				fmt.Fprintf(os.Stderr, "left out: %s: %v\n", d, err)
				left++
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
	if err := os.WriteFile(strings.TrimSuffix(doc, ".md")+"-heals.svg", b, 0o644); err != nil {
		return err
	}
	return fill(doc, map[string]string{
		"runs": about(runs, left), "latency": latencies(runs), "availability": availability(runs), "differences": differences(runs),
		"cost": costsOfRuns(runs), "heals": heals(runs),
	})
}

// fill puts the tables into their places in the page.
func fill(doc string, tables map[string]string) error {
	b, err := os.ReadFile(doc)
	if err != nil {
		return err
	}
	text := string(b)
	for name, table := range tables {
		place := regexp.MustCompile(`(?s)(<!-- ` + name + ` -->\n).*?(<!-- end -->)`)
		if !place.MatchString(text) {
			return fmt.Errorf("%s has no place for the table %s", doc, name)
		}
		text = place.ReplaceAllLiteralString(text, "<!-- "+name+" -->\n"+table+"<!-- end -->")
	}
	return os.WriteFile(doc, []byte(text), 0o644)
}
