// Package opened lists the user's files that the current command has read. The list belongs to the process, because
// flags read their files while they are parsed, before there is a plan.
package opened

import (
	"slices"
	"sync"
)

// paths says of each file whether it may hold secrets.
var paths sync.Map

// Add notes that the file is read.
func Add(path string) { paths.LoadOrStore(path, false) }

// AddSecret notes that the file is read, and may hold secrets, as an environment file does.
func AddSecret(path string) { paths.Store(path, true) }

// Paths returns the files that were added, in order of name.
func Paths() (public, secret []string) {
	for path, isSecret := range paths.Range {
		if isSecret.(bool) {
			secret = append(secret, path.(string))
		} else {
			public = append(public, path.(string))
		}
	}
	slices.Sort(public)
	slices.Sort(secret)
	return public, secret
}

// Reset empties the list, for a process that runs another command.
func Reset() { paths.Clear() }
