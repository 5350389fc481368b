package testenv

// This part unmounts the FUSE mounts of tests.
