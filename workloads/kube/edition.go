package kube

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"time"

	"golang.org/x/mod/semver"

	"github.com/reckon-bench/reckon/reckon"
)

// An Edition says which Kubernetes to run, as the value of a flag: a version that is built, or the directory with the
// binaries of one.
type Edition struct{ version, dir string }

// versionLike matches a version, with or without its v.
var versionLike = regexp.MustCompile(`^v?[0-9]+(\.[0-9]+)*(-[0-9A-Za-z.-]+)?$`)

func (*Edition) Type() string { return "version|dir" }

func (e *Edition) String() string { return e.version + e.dir }

// Set parses a version or a directory. The directory need not exist, so that a recorded run can be read without it.
func (e *Edition) Set(s string) error {
	if !versionLike.MatchString(s) {
		dir, err := filepath.Abs(s)
		*e = Edition{dir: dir}
		return err
	}
	v := "v" + strings.TrimPrefix(s, "v")
	if minor := semver.MajorMinor(v); strings.Count(v, ".") == 0 || minor == "" || semver.Compare(minor, minVersion) < 0 {
		return fmt.Errorf("want a version from %s on, such as v1.38, or the directory with the binaries of another",
			minVersion)
	}
	*e = Edition{version: v}
	return nil
}

// Prepare builds the version, or checks that the directory has all binaries. It runs each binary to get its version and
// to check that it accepts its flags.
func (e *Edition) Prepare(ctx context.Context, flags Flags, progress io.Writer) (*reckon.Prepared, error) {
	found := &reckon.Prepared{Arg: e.String(), Path: e.dir}
	if e.version != "" {
		exact, dir, err := Build(ctx, e.version, progress)
		if err != nil {
			return nil, err
		}
		found.Arg = exact
		found.Path = dir
	}
	sum := sha256.New()
	for _, name := range Components {
		path := filepath.Join(found.Path, name)
		f, err := os.Open(path)
		if errors.Is(err, os.ErrNotExist) {
			return nil, fmt.Errorf(
				"--kubernetes %s: there is no %s in it; want a version such as v1.38, or a directory with %s",
				e, name, strings.Join(Components, ", "))
		}
		if err != nil {
			return nil, err
		}
		_, err = io.Copy(sum, f)
		f.Close()
		if err != nil {
			return nil, fmt.Errorf("hash the programs: %w", err)
		}
		version, err := versionOf(ctx, path)
		if err != nil {
			return nil, fmt.Errorf("--kubernetes %s: %w", e, err)
		}
		if given := commandLine(name, nil, flags)[1:]; len(given) > 0 {
			if _, err := versionOf(ctx, path, given...); err != nil {
				return nil, fmt.Errorf("--kube-flag: %w; its --help lists its flags", err)
			}
		}
		if name == APIServer {
			found.Version = version
		}
	}
	found.SHA256 = fmt.Sprintf("%x", sum.Sum(nil))
	return found, nil
}

// versionTimeout bounds how long a program may take to print its version.
const versionTimeout = 20 * time.Second

// flagErrorPattern matches a program's error about its flags. Kubernetes' programs print a line, and kwok prints JSON.
var flagErrorPattern = regexp.MustCompile(`(?m)^Error: (.*)|"err":"(.*)"}`)

// versionOf returns the version in the first line with which a component answers --version: "Kubernetes v1.37.2",
// "kwok version v0.8.0 go1.26 (linux/amd64)".
func versionOf(ctx context.Context, path string, flags ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, versionTimeout)
	defer cancel()
	out, err := exec.CommandContext(ctx, path, append(flags, "--version")...).CombinedOutput()
	message, _, _ := strings.Cut(strings.TrimSpace(string(out)), "\n")
	var pathErr *os.PathError
	switch {
	case errors.As(err, &pathErr): // such as a binary for another architecture
		return "", fmt.Errorf("run %s: %w; want programs for %s/%s", path, pathErr.Err, runtime.GOOS, runtime.GOARCH)
	case err != nil && len(flags) > 0:
		if match := flagErrorPattern.FindStringSubmatch(string(out)); match != nil {
			message = match[1] + match[2]
		}
		return "", fmt.Errorf("%s refuses: %.200s", filepath.Base(path), message)
	case err != nil:
		return "", fmt.Errorf("%s, asked for its --version, ended with %w: %.200q", path, err, message)
	}
	for field := range strings.FieldsSeq(message) {
		if semver.IsValid(field) {
			return field, nil
		}
	}
	return "", fmt.Errorf("%s, asked for its --version, says %.200q", path, message)
}

// Flags are the user's flags for components. They are the value of a flag that may be repeated.
type Flags []Flag

func (*Flags) Type() string            { return "component:name=value" }
func (f *Flags) String() string        { return strings.Join(f.GetSlice(), " ") }
func (f *Flags) Append(s string) error { return f.Set(s) }

func (f *Flags) Set(s string) error {
	flag, err := parseFlag(s)
	if err == nil {
		*f = append(*f, flag)
	}
	return err
}

func (f *Flags) Replace(all []string) error {
	*f = nil
	for _, s := range all {
		if err := f.Set(s); err != nil {
			return err
		}
	}
	return nil
}

func (f *Flags) GetSlice() (all []string) {
	for _, flag := range *f {
		all = append(all, flag.String())
	}
	return all
}
