package reckon

// A Container describes the surroundings of a [Command] that runs as in a Docker container. The command writes to its
// Root directly, so its changes outlive it, and commands with the same Root see each other's files. Its Path is looked
// up in the PATH of its Env.
type Container struct {
	Hostname string
	WorkDir  string  // an absolute path in Root; it is created if it is missing
	Mounts   []Mount // in the order in which they are mounted
}

// A Mount shows a file or directory of the machine at a path in a container.
type Mount struct {
	Source   string
	Target   string
	ReadOnly bool
}
