package etcd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"go.etcd.io/etcd/api/v3/version"
	"golang.org/x/mod/semver"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/machine/files"
)

// An edition is an etcd other than the built-in one: a version, which is built from its module, or
// a binary. The zero edition is the built-in etcd.
type edition struct {
	version string // of the module: "v3.5.21", or "v3.5" for the newest of a minor
	path    string // of a binary; absolute, as hosts run it from directories of their own
}

func (ed edition) String() string { return cmp.Or(ed.version, ed.path) }

// versionLike matches a version, with or without its v.
var versionLike = regexp.MustCompile(`^v?[0-9]+(\.[0-9]+)*(-[0-9A-Za-z.-]+)?(\+incompatible)?$`)

// oldestModule is the oldest minor version of etcd whose server can be built as a Go module dependency.
const oldestModule = "v3.5"

// parseEdition parses what follows the @. It does not check that a path exists, because a recorded run must still open
// after its binary is gone.
func parseEdition(argument string) (edition, error) {
	if versionLike.MatchString(argument) {
		return parseVersion("v" + strings.TrimPrefix(argument, "v"))
	}
	path, err := resolvePath(argument)
	return edition{path: path}, err
}

func parseVersion(v string) (edition, error) {
	switch minor := semver.MajorMinor(v); {
	case minor == "" || strings.Count(v, ".") == 0:
		return edition{}, fmt.Errorf("want a version such as v3.5.21, or v3.5 for its newest, or the path of a binary")
	case semver.Compare(minor, oldestModule) < 0:
		return edition{}, fmt.Errorf("etcd %s cannot be built as a Go module, only %s and later can: "+
			"give the path of a binary, as in etcd@/usr/bin/etcd",
			strings.TrimPrefix(minor, "v"), strings.TrimPrefix(oldestModule, "v"))
	case semver.Major(v) != "v3":
		return edition{}, fmt.Errorf("there is no etcd %s that Go can build: want a version such as v3.6.16, "+
			"or v3.6 for its newest, or the path of a binary", v)
	}
	return edition{version: v}, nil
}

// resolvePath returns the absolute path of a program. A name without a slash is first looked up on the PATH.
func resolvePath(name string) (string, error) {
	if !strings.ContainsRune(name, filepath.Separator) {
		if found, err := exec.LookPath(name); err == nil {
			name = found
		}
	}
	abs, err := filepath.Abs(name)
	if err != nil {
		return "", fmt.Errorf("find %s: %w", name, err)
	}
	return abs, nil
}

// binaryPath is the value of --etcd-binary.
type binaryPath string

func (p *binaryPath) Type() string   { return "path" }
func (p *binaryPath) String() string { return string(*p) }

func (p *binaryPath) Set(s string) error {
	path, err := resolvePath(s)
	*p = binaryPath(path)
	return err
}

// checkEdition returns an error if both --etcd-binary and the system's argument select an etcd.
func (e *etcd) checkEdition() error {
	if e.binary != "" && e.edition != (edition{}) {
		return fmt.Errorf("--etcd-binary %s: the system %s@%s already selects an etcd; use only one of them",
			e.binary, e.name, e.edition)
	}
	return nil
}

func (e *etcd) builtIn() bool { return e.binary == "" && e.edition == edition{} }

// path returns the program to run, "" for reckon's own binary.
func (e *etcd) path() string {
	found := cmp.Or(e.program.Path, e.edition.path, string(e.binary))
	if found == "" && !e.builtIn() {
		return "/etcd-" + e.edition.version + "-was-not-prepared" // never another etcd in its place
	}
	return found
}

var _ reckon.Preparer = (*etcd)(nil)

// Prepare builds the requested version or examines the given binary, and checks that it accepts its command line.
func (e *etcd) Prepare(ctx context.Context, progress io.Writer) (*reckon.Prepared, error) {
	if e.builtIn() {
		return nil, nil
	}
	// Not e.path(): Use may have set the path of an earlier run.
	found := reckon.Prepared{Arg: e.name, Path: cmp.Or(e.edition.path, string(e.binary))}
	if e.edition.version != "" {
		exact, path, err := buildEtcd(ctx, e.edition.version, progress)
		if err != nil {
			return nil, err
		}
		found.Path = path
		e.edition.version = exact
	}
	if e.edition != (edition{}) {
		found.Arg += "@" + e.edition.String()
	}
	if _, err := os.Stat(found.Path); errors.Is(err, os.ErrNotExist) {
		return nil, fmt.Errorf("%w; want a version such as v3.6.16, or v3.6 for its newest, or the path of a binary", err)
	}
	var err error
	if found.Version, err = etcdVersion(ctx, found.Path); err != nil {
		return nil, err
	}
	if found.SHA256, err = files.Checksum(found.Path); err != nil {
		return nil, err
	}
	e.program = found
	for _, member := range e.configurations() {
		if err := e.probeFlags(ctx, member); err != nil {
			return nil, err
		}
	}
	return &e.program, nil
}

// Use makes Command run the prepared program.
func (e *etcd) Use(p reckon.Prepared) { e.program = p }

var _ reckon.Versioner = (*etcd)(nil)

// Version asks the program for its version, unless it is the built-in one.
func (e *etcd) Version() (string, error) {
	if e.builtIn() {
		return "etcd " + version.Version + ", built in", nil
	}
	v, err := etcdVersion(context.Background(), e.path())
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("etcd %s, %s", v, e.path()), nil
}

// versionLine matches etcd's answer when it is asked for its version. A build may print other lines first.
var versionLine = regexp.MustCompile(`(?m)^etcd Version: (\S+)`)

// etcdVersion returns the version that the program reports. The error says why it is not an etcd.
func etcdVersion(ctx context.Context, path string) (string, error) {
	out, err := runProgram(ctx, path, "--version")
	if m := versionLine.FindStringSubmatch(out); m != nil && err == nil {
		return m[1], nil
	}
	first, _, _ := strings.Cut(strings.TrimSpace(out), "\n")
	var pathErr *os.PathError
	switch {
	case errors.As(err, &pathErr):
		return "", err // the file is missing or not executable, and the error names it
	case err != nil && first != "":
		return "", fmt.Errorf("%s is not etcd: --version failed with %v: %.200q", path, err, first)
	case err != nil:
		return "", fmt.Errorf("%s is not etcd: --version failed with %v", path, err)
	}
	return "", fmt.Errorf("%s is not etcd: --version printed %.200q", path, first)
}

// programQueryTimeout bounds how long a program may take to answer a query on its command line.
const programQueryTimeout = 10 * time.Second

// runProgram runs the program as members run it, and returns its output.
func runProgram(ctx context.Context, path string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, programQueryTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, path, args...)
	cmd.Args[0] = Role // under this name, reckon's own binary acts as etcd
	cmd.Env = slices.DeleteFunc(os.Environ(), isHidden)
	// It may be a script whose children hold its output open: all of them end with it.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	cmd.WaitDelay = time.Second
	out, err := cmd.CombinedOutput()
	if ctx.Err() != nil && err != nil {
		err = fmt.Errorf("no answer within %v", programQueryTimeout)
	}
	return string(out), err
}

// undefinedFlag is the message with which Go's flag package reports an unknown flag.
var undefinedFlag = regexp.MustCompile(`(?m)^flag provided but not defined: -+(\S+)`)

// probeFlags has the program parse its command line, followed by --version so that it exits at once. An unknown flag is
// tried again under its other name, or reported as an error.
func (e *etcd) probeFlags(ctx context.Context, member string) error {
	one := standInMember(cmp.Or(member, "any"))
	for {
		args := e.Command(one, []reckon.Member{one}).Args[1:]
		out, err := runProgram(ctx, e.program.Path, append(args, "--version")...)
		if err == nil {
			return nil
		}
		m := undefinedFlag.FindStringSubmatch(out)
		if m == nil {
			first, _, _ := strings.Cut(strings.TrimSpace(out), "\n")
			return fmt.Errorf("etcd %s refuses its flags: %s (%w)", e.program.Version, first, err)
		}
		if err := e.renameFlag(member, m[1]); err != nil { // it renames a flag once, so this ends
			return err
		}
	}
}

// flagsBefore34 maps those of reckon's flags that etcd lacked before 3.4 to their replacements, "" for none.
var flagsBefore34 = map[string]string{"logger": "", "log-outputs": "log-output", "pre-vote": ""}

// experimentalPrefix is the prefix that 3.6 dropped from the flags of mature features, and that 3.7 no
// longer accepts.
const experimentalPrefix = "experimental-"

// ErrNoFlag is wrapped by errors about something that the etcd version lacks: a flag, or an upgrade or downgrade path
// that a fault needs.
var ErrNoFlag = errors.New("has no flag")

// noFlagError is an error with its own message that matches ErrNoFlag.
type noFlagError string

func (e noFlagError) Error() string      { return string(e) }
func (noFlagError) Is(target error) bool { return target == ErrNoFlag }

// renameFlag records another name to try for a flag that the program does not know. It returns an error if there is
// none left.
func (e *etcd) renameFlag(member, flag string) error {
	unknown := fmt.Errorf("etcd %s %w --%s", e.program.Version, ErrNoFlag, flag)
	for given, renamed := range e.program.Renamed {
		if renamed == flag {
			return fmt.Errorf("%w, nor --%s", unknown, given)
		}
	}
	other, hasOldName := flagsBefore34[flag]
	switch {
	case flag == "pre-vote" && e.preVote:
		return fmt.Errorf("%w: use the system etcd-no-pre-vote", unknown)
	case hasOldName:
	case !slices.ContainsFunc(e.flagsOf(member), func(f flags.Assignment) bool { return f.Name == flag }):
		return fmt.Errorf("%w, which reckon needs", unknown)
	case strings.HasPrefix(flag, experimentalPrefix) && featureGates[flag[len(experimentalPrefix):]] != "":
		other = gatesFlag
	case strings.HasPrefix(flag, experimentalPrefix):
		other = strings.TrimPrefix(flag, experimentalPrefix)
	default:
		other = experimentalPrefix + flag
	}
	if _, triedBefore := e.program.Renamed[flag]; triedBefore {
		return unknown
	}
	if e.program.Renamed == nil {
		e.program.Renamed = map[string]string{}
	}
	e.program.Renamed[flag] = other
	return nil
}
