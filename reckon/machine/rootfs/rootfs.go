// Package rootfs opens the root file systems in which members and applications run: a directory, or an image of the
// local Docker engine. It finds programs and users there. Package host starts processes in them.
package rootfs

import (
	"bytes"
	"cmp"
	"debug/elf"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"runtime"
	"strings"

	securejoin "github.com/cyphar/filepath-securejoin"
)

// FS is a root file system. The zero value is the machine's.
type FS struct {
	Root  string      // a path without symbolic links
	Image ImageConfig // empty unless it came from an image

	unpacked bool // it came from an image
}

// defaultPath is the PATH in a root whose image sets none.
const defaultPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

// OpenDir returns the file system of the directory.
func OpenDir(dir string) (FS, error) {
	root, err := filepath.EvalSymlinks(dir)
	if err == nil {
		_, err = os.ReadDir(root)
	}
	if err == nil && root == "/" {
		err = errors.New("that is this machine's own root directory")
	}
	if err != nil {
		return FS{}, fmt.Errorf("%w; want a readable directory with a system's files, as debootstrap makes it", err)
	}
	return FS{Root: root}, nil
}

// String names it in errors.
func (f FS) String() string { return cmp.Or(f.Root, "this machine") }

// Environment returns the variables that a process starts with. Later entries override earlier ones.
func (f FS) Environment() []string {
	if f.Root == "" {
		return nil
	}
	return append([]string{"PATH=" + defaultPath, "HOME=/tmp"}, f.Image.Env...)
}

// Path returns the path on the machine of a file in the root.
func (f FS) Path(path string) (string, error) {
	if f.Root == "" {
		return path, nil
	}
	return securejoin.SecureJoin(f.Root, path)
}

// Has returns an error unless it has the file of that absolute path, or the program of that name.
func (f FS) Has(name string) error {
	if !filepath.IsAbs(name) {
		_, err := f.lookPath(name)
		return err
	}
	path, err := f.Path(name)
	if err == nil {
		_, err = os.Stat(path)
	}
	return err
}

// Find returns a program's absolute path in the root, and the path of its file on the machine. It returns an error
// that wraps ErrCannotRun if the program is there, but is for another architecture or lacks its interpreter.
func (f FS) Find(name string) (path, file string, err error) {
	if path, err = f.lookPath(name); err != nil {
		return "", "", err
	}
	if err := f.checkRunnable(path); err != nil {
		return "", "", runError{err}
	}
	file, err = f.Path(path)
	return path, file, err
}

// ErrCannotRun marks the error for a program that exists, but cannot run on this machine.
var ErrCannotRun = errors.New("the program cannot run")

// runError matches ErrCannotRun without adding its text.
type runError struct{ error }

func (runError) Is(target error) bool { return target == ErrCannotRun }

// lookPath returns the absolute path that a program has there.
func (f FS) lookPath(name string) (string, error) {
	if f.Root == "" {
		path, err := exec.LookPath(name)
		if err != nil {
			return "", err
		}
		return filepath.Abs(path)
	}
	dirs := []string{"/"}
	for _, variable := range f.Environment() {
		if list, is := strings.CutPrefix(variable, "PATH="); is && !strings.Contains(name, "/") {
			dirs = filepath.SplitList(list)
		}
	}
	missing := fmt.Errorf("%s has no program %s", f, name)
	for _, dir := range dirs {
		path := filepath.Join("/", dir, name)
		file, err := f.Path(path)
		if err == nil {
			_, err = exec.LookPath(file)
		}
		if err == nil {
			return path, nil
		}
		if errors.Is(err, fs.ErrPermission) {
			missing = fmt.Errorf("execute %s in %s: %w", path, f, fs.ErrPermission)
		}
	}
	return "", missing
}

// machines are the architectures of reckon's builds, as programs name them.
var machines = map[string]elf.Machine{"amd64": elf.EM_X86_64, "arm64": elf.EM_AARCH64}

// checkRunnable returns an error if the program of a root, or the interpreter of a script, is for another architecture.
func (f FS) checkRunnable(path string) error {
	if f.Root == "" {
		return nil
	}
	for range 4 { // as many interpreters as Linux follows
		name, err := f.Path(path)
		if err != nil {
			return err
		}
		if program, err := elf.Open(name); err == nil {
			defer program.Close()
			if want, known := machines[runtime.GOARCH]; known && program.Machine != want {
				return fmt.Errorf("%s in %s is for %s; want a root for %s", path, f,
					strings.ToLower(strings.TrimPrefix(program.Machine.String(), "EM_")), runtime.GOARCH)
			}
			return nil
		}
		next := interpreter(name)
		if next == "" {
			return nil // the kernel may know it
		}
		if err := f.Has(next); err != nil {
			return fmt.Errorf("%s has no %s, which runs %s", f, next, path)
		}
		path = next
	}
	return nil
}

// interpreter returns the program that a script's first line names; "" where the file is no script.
func interpreter(script string) string {
	file, err := os.Open(script)
	if err != nil {
		return ""
	}
	defer file.Close()
	head := make([]byte, 256) // as much as Linux reads
	n, _ := file.Read(head)
	line, _, _ := bytes.Cut(head[:n], []byte("\n"))
	rest, is := strings.CutPrefix(string(line), "#!")
	if words := strings.Fields(rest); is && len(words) > 0 {
		return words[0]
	}
	return ""
}

// HasUser reports whether it has the user.
func (f FS) HasUser(name string) bool {
	if f.Root == "" {
		_, err := user.Lookup(name)
		return err == nil
	}
	return strings.Contains("\n"+f.passwd(), "\n"+name+":")
}

// Home returns the home directory of a user, given by name or number. It is "/" for a user without an entry.
func (f FS) Home(name string) string {
	for line := range strings.Lines(f.passwd()) {
		if fields := strings.Split(line, ":"); len(fields) == 7 && (fields[0] == name || fields[2] == name) {
			return fields[5]
		}
	}
	return "/"
}

// passwd returns the content of /etc/passwd, or "" if there is none.
func (f FS) passwd() string {
	path, _ := f.Path("/etc/passwd")
	users, _ := os.ReadFile(path)
	return string(users)
}

// DirFlag is the value of a flag that names a directory. A plan records its absolute path.
type DirFlag string

func (*DirFlag) Type() string     { return "dir" }
func (d *DirFlag) String() string { return string(*d) }

func (d *DirFlag) Set(s string) (err error) {
	if s != "" {
		s, err = filepath.Abs(s)
	}
	*d = DirFlag(s)
	return err
}
