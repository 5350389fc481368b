package topologies

import (
	"embed"
	"sync"

	"github.com/reckon-bench/reckon/reckon/flags"
)

// publicCloud names the built-in matrix that --wan-regions uses without --wan-matrix.
const publicCloud = "public-cloud"

// clouds names the other built-in matrices, whose regions have their provider's names.
var clouds = []string{"aws", "gcp", "azure"}

// measuredIn has the year of each cloud's matrix.
var measuredIn = map[string]int{"aws": 2020, "gcp": 2019, "azure": 2026}

// builtInFiles has the built-in matrices. A stored plan has only the name, so their numbers must never change, and new
// regions go at the end.
//
//go:embed regions.csv regions_*.csv
var builtInFiles embed.FS

// builtInCSV returns the built-in matrix of that name, or nil.
func builtInCSV(name string) []byte {
	file := "regions_" + name + ".csv"
	if name == publicCloud {
		file = "regions.csv"
	}
	csv, _ := builtInFiles.ReadFile(file)
	return csv
}

// builtInRegions returns the names of the regions of each built-in matrix.
var builtInRegions = sync.OnceValue(func() map[string][]string {
	all := map[string][]string{}
	for _, name := range append([]string{publicCloud}, clouds...) {
		var v matrixValue
		if err := v.setBuiltIn(name); err != nil {
			panic(err) // it is part of the program
		}
		all[name] = v.names
	}
	return all
})

// cloudOf returns the cloud whose matrix has the first of the regions that any has, or "". No two clouds share a name.
func cloudOf(regions []string) string {
	for _, name := range regions {
		for _, cloud := range clouds {
			if flags.RegionIndex(builtInRegions()[cloud], name) >= 0 {
				return cloud
			}
		}
	}
	return ""
}
