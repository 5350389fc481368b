//go:build !linux

package resources

// queueLimit returns a value without meaning, because only Linux runs real hosts.
func queueLimit() int { return deepQueue }
