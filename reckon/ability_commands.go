package reckon

// CommandRunner is a system or workload that runs programs of the user's.
type CommandRunner interface {
	// UserCommands returns the arguments of each command, followed by other text that names its files. An argument may
	// be a whole line for a shell.
	UserCommands(members []Member) [][]string
}
