// Package opened lists the user's files that the current command has read. The list belongs to the process, because
// flags read their files while they are parsed, before there is a plan.
package opened

import (
	"slices"
	"sync"
)

var paths sync.Map

// Add notes that the file is read.
func Add(path string) { paths.Store(path, nil) }

// Paths returns the files that were added, in order of name.
func Paths() (all []string) {
	for path := range paths.Range {
		all = append(all, path.(string))
	}
	slices.Sort(all)
	return all
}

// Reset empties the list, for a process that runs another command.
func Reset() { paths.Clear() }
