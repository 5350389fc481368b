package flags

import (
	"slices"
	"sync"
)

// paths says of each file whether it may hold secrets. The list belongs to the process, because flags read their files
// while they are parsed, before there is a plan.
var paths sync.Map

// NoteOpened notes that the file is read.
func NoteOpened(path string) { paths.LoadOrStore(path, false) }

// NoteSecret notes that the file is read, and may hold secrets, as an environment file does.
func NoteSecret(path string) { paths.Store(path, true) }

// Opened returns the files that were added, in order of name.
func Opened() (public, secret []string) {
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

// ForgetOpened empties the list, for a process that runs another command.
func ForgetOpened() { paths.Clear() }
