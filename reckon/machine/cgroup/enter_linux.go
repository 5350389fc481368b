package cgroup

import (
	"errors"
	"fmt"
	"os"
	"strconv"
	"syscall"

	"github.com/moby/sys/reexec"
)

// enterRole is the name under which reckon's binary enters control groups, and becomes another program.
const enterRole = "reckon-enter"

func init() {
	reexec.Register(enterRole, func() {
		err := enter(os.Args[1:])
		fmt.Fprintf(os.Stderr, "enter a control group: %v\n", err)
		os.Exit(1)
	})
}

// Enter returns the arguments with which reckon's binary enters the groups with these files (see
// [Group.Files]), and becomes the program: all that this ever uses is theirs. "" is reckon's binary itself.
// opened must be the only files that it gets, from descriptor 3 on, and are to be closed once it has started.
func Enter(files []string, path string, args []string) (with []string, opened []*os.File, err error) {
	for _, file := range files {
		f, err := os.OpenFile(file, os.O_WRONLY, 0)
		if err != nil {
			Close(opened)
			return nil, nil, err
		}
		opened = append(opened, f)
	}
	return append([]string{enterRole, strconv.Itoa(len(files)), path}, args...), opened, nil
}

// Close closes the files that Enter opened.
func Close(opened []*os.File) {
	for _, f := range opened {
		_ = f.Close() // nothing was written
	}
}

// enter enters the groups whose files are open from descriptor 3 on, and becomes the program: so many of
// them, its path, its arguments.
func enter(args []string) error {
	if len(args) < 3 {
		return errors.New("want files, a path and a name")
	}
	n, err := strconv.Atoi(args[0])
	if err != nil {
		return err
	}
	for i := range n {
		f := os.NewFile(uintptr(3+i), "cgroup.procs")
		if _, err := f.WriteString("0"); err != nil { // which is the writer
			return err
		}
		if err := f.Close(); err != nil {
			return err
		}
	}
	path := args[1]
	if path == "" {
		path = "/proc/self/exe"
	}
	return syscall.Exec(path, args[2:], os.Environ())
}
