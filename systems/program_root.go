package systems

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
	"slices"
	"strings"

	securejoin "github.com/cyphar/filepath-securejoin"
)

// A fileSystem is where members find their programs: a root of their own or, as the zero value, the machine's.
type fileSystem struct {
	root string
	env  []string // of the image that it came from
}

// usualPath is the PATH in a root that brings none.
const usualPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

// openRoot returns the file system of the directory.
func openRoot(dir string) (fileSystem, error) {
	root, err := filepath.EvalSymlinks(dir)
	if err == nil {
		_, err = os.ReadDir(root)
	}
	if err == nil && root == "/" {
		err = errors.New("that is this machine's own")
	}
	if err != nil {
		return fileSystem{}, fmt.Errorf("--program-root: %w; want a readable directory with a system's files, as debootstrap makes it", err)
	}
	return fileSystem{root: root}, nil
}

// String names it in errors.
func (f fileSystem) String() string { return cmp.Or(f.root, "this machine") }

// environment returns the variables that members have there before those of their description.
func (f fileSystem) environment() []string {
	if f.root == "" {
		return nil
	}
	return append([]string{"PATH=" + usualPath, "HOME=/tmp"}, f.env...)
}

// outside returns where this process finds a file of it.
func (f fileSystem) outside(path string) (string, error) {
	if f.root == "" {
		return path, nil
	}
	return securejoin.SecureJoin(f.root, path)
}

// has returns an error unless it has the file of that absolute path, or the program of that name.
func (f fileSystem) has(name string) error {
	if !filepath.IsAbs(name) {
		_, err := f.lookPath(name)
		return err
	}
	path, err := f.outside(name)
	if err == nil {
		_, err = os.Stat(path)
	}
	return err
}

// lookPath returns the absolute path that a program has there.
func (f fileSystem) lookPath(name string) (string, error) {
	if f.root == "" {
		path, err := exec.LookPath(name)
		if err != nil {
			return "", err
		}
		return filepath.Abs(path)
	}
	dirs := []string{"/"}
	for _, variable := range f.environment() {
		if list, is := strings.CutPrefix(variable, "PATH="); is && !strings.Contains(name, "/") {
			dirs = filepath.SplitList(list)
		}
	}
	missing := fmt.Errorf("%s has no program %s", f, name)
	for _, dir := range dirs {
		path := filepath.Join("/", dir, name)
		file, err := f.outside(path)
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

// runs returns an error if the program of a root, or the interpreter of a script, is for another architecture.
func (f fileSystem) runs(path string) error {
	if f.root == "" {
		return nil
	}
	for range 4 { // as many interpreters as Linux follows
		name, err := f.outside(path)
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
		if err := f.has(next); err != nil {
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

// knows reports whether it has the user.
func (f fileSystem) knows(name string) bool {
	if f.root == "" {
		_, err := user.Lookup(name)
		return err == nil
	}
	path, _ := f.outside("/etc/passwd")
	users, _ := os.ReadFile(path) // without it there are none
	return slices.ContainsFunc(strings.Split(string(users), "\n"), func(line string) bool { return strings.HasPrefix(line, name+":") })
}

// directory is the value of a flag that names one. A plan records its absolute path.
type directory string

func (*directory) Type() string     { return "dir" }
func (d *directory) String() string { return string(*d) }

func (d *directory) Set(s string) (err error) {
	if s != "" {
		s, err = filepath.Abs(s)
	}
	*d = directory(s)
	return err
}
