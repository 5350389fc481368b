// Package fusetest unmounts the FUSE mounts of tests.
package fusetest
