//go:build !unix

package files

// GiveToOwner does nothing where files have no numeric owners.
func GiveToOwner(path, madeIn string) error { return nil }
