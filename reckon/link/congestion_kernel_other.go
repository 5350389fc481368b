//go:build !linux

package link

// CongestionMissing reports false, because only Linux runs real hosts.
func CongestionMissing(string) bool { return false }

// CongestionLoaded returns nil, because only Linux runs real hosts.
func CongestionLoaded() []string { return nil }
