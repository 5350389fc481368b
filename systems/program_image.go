package systems

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/workshop"
)

// openImage returns the file system of an image that the local Docker engine has. It is unpacked once, into the
// user's cache.
func openImage(ctx context.Context, name string, progress io.Writer) (fileSystem, error) {
	said, err := docker(ctx, "image", "inspect", "--format",
		"{{.Id}} {{.Os}}/{{.Architecture}}{{range .Config.Env}}{{println}}{{.}}{{end}}", "--", name)
	if err != nil {
		return fileSystem{}, fmt.Errorf("%w; want an image that docker images lists", err)
	}
	head, env, _ := strings.Cut(said, "\n")
	id, platform, _ := strings.Cut(head, " ")
	if want := "linux/" + runtime.GOARCH; platform != want {
		return fileSystem{}, fmt.Errorf("it is for %s; want an image for %s", platform, want)
	}
	cache, err := workshop.Open("images")
	if err != nil {
		return fileSystem{}, err
	}
	// Who unpacks it owns its files, so each user has a copy.
	dir := filepath.Join(cache.Dir, fmt.Sprintf("%.16s-%d", strings.TrimPrefix(id, "sha256:"), os.Geteuid()))
	unlock, err := cache.Lock(ctx, dir+".lock")
	if err != nil {
		return fileSystem{}, err
	}
	defer unlock()
	if _, err := os.Stat(dir); err != nil {
		sweepUnused(cache.Dir)
		fmt.Fprintf(progress, "unpacking the image %s, once; kept in %s\n", name, dir)
		if err := unpackImage(ctx, id, env, dir); err != nil {
			return fileSystem{}, err
		}
	}
	now := time.Now()
	if err := os.Chtimes(dir, now, now); err != nil { // it is in use: see sweepUnused
		return fileSystem{}, err
	}
	root, err := filepath.EvalSymlinks(filepath.Join(dir, "root"))
	return unpacked(root), err
}

// unpacked returns the file system of an image in the cache. Its variables are kept there and not in the plan, which
// people pass on: they may hold passwords.
func unpacked(root string) fileSystem {
	env, _ := os.ReadFile(filepath.Join(filepath.Dir(root), "env")) // a recorded run is read without it
	return fileSystem{root, strings.FieldsFunc(string(env), func(r rune) bool { return r == '\n' })}
}

// unpackImage makes the directory, with the image's files in root and its variables in env.
func unpackImage(ctx context.Context, id, env, dir string) error {
	part := dir + ".part"
	defer os.RemoveAll(part)
	// Others stay out, as its programs may set their user id.
	err := errors.Join(os.RemoveAll(part), os.Mkdir(part, 0o700), os.Mkdir(filepath.Join(part, "root"), 0o755),
		os.WriteFile(filepath.Join(part, "env"), []byte(env), 0o600))
	if err != nil {
		return err
	}
	container, err := docker(ctx, "create", "--network", "none", "--entrypoint", "none", id) // it is never started
	if err != nil {
		return err
	}
	archive := filepath.Join(part, "files.tar")
	_, err = docker(ctx, "export", "--output", archive, container)
	_, removed := docker(context.WithoutCancel(ctx), "rm", "--volumes", container)
	if err := errors.Join(err, removed); err != nil {
		return err
	}
	_, err = output(exec.CommandContext(ctx, "tar", "-x", "--no-same-owner", "--anchored", "--exclude=dev/*",
		"-f", archive, "-C", filepath.Join(part, "root")))
	if err != nil {
		return err
	}
	return errors.Join(os.Remove(archive), os.Rename(part, dir))
}

func docker(ctx context.Context, args ...string) (string, error) {
	return output(exec.CommandContext(ctx, "docker", args...))
}

// output returns what the command prints, or an error with the last line of its complaint.
func output(cmd *exec.Cmd) (string, error) {
	out, err := cmd.Output()
	if ended := new(exec.ExitError); errors.As(err, &ended) && len(ended.Stderr) > 0 {
		said := bytes.TrimSpace(ended.Stderr)
		err = fmt.Errorf("%s: %s", cmd.Args[0], said[bytes.LastIndexByte(said, '\n')+1:])
	}
	return strings.TrimSpace(string(out)), err
}
