package history

import "strings"

// An Instance is a program that runs on a host: a service of an application, or a component of Kubernetes.
type Instance struct {
	Program string
	Host    string // "" if a name stands for all instances of the program
}

const instanceSeparator = " on "

// String returns the name that the instance has in records, such as "app on c1".
func (i Instance) String() string { return i.Program + instanceSeparator + i.Host }

// ParseInstance returns the instance that has the name in a record.
func ParseInstance(name string) Instance {
	program, host, _ := strings.Cut(name, instanceSeparator)
	return Instance{Program: program, Host: host}
}
