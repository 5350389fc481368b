package rootfs

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/lib/atomicfile"
	"github.com/reckon-bench/reckon/reckon/machine/gobuild"
)

// ImageConfig is an image's defaults for its containers, under the names of Docker's API.
type ImageConfig struct {
	Env         []string
	Entrypoint  []string
	Cmd         []string
	User        string
	WorkingDir  string
	Volumes     map[string]struct{}
	Healthcheck *Healthcheck
}

// Healthcheck is an image's HEALTHCHECK.
type Healthcheck struct {
	Test        []string // begins with NONE, CMD or CMD-SHELL
	Interval    time.Duration
	Timeout     time.Duration
	StartPeriod time.Duration
	Retries     uint64
}

// image is the part of the output of docker image inspect that is used.
type image struct {
	ID           string
	OS           string
	Architecture string
	Config       ImageConfig
}

// configFile holds the ImageConfig, beside an unpacked root. The configuration may contain passwords, so it is kept out
// of the plan, which people pass on.
const configFile = "config.json"

// ErrNoImage is wrapped by the error for an image that the Docker engine does not have.
var ErrNoImage = errors.New("no such image")

// InspectImage returns the configuration of an image of the local Docker engine, without unpacking it.
func InspectImage(ctx context.Context, name string) (ImageConfig, error) {
	found, err := inspect(ctx, name)
	return found.Config, err
}

func inspect(ctx context.Context, name string) (image, error) {
	out, err := docker(ctx, "image", "inspect", "--", name)
	if err != nil && strings.Contains(strings.ToLower(err.Error()), "no such image") {
		err = ErrNoImage
	}
	if err != nil {
		return image{}, fmt.Errorf("%w; want an image that docker images lists", err)
	}
	return decodeImage([]byte(out))
}

// decodeImage decodes the output of docker image inspect, from which newer engines omit empty fields.
func decodeImage(data []byte) (image, error) {
	var images []image
	if err := json.Unmarshal(data, &images); err != nil {
		return image{}, fmt.Errorf("decode the output of docker image inspect: %w", err)
	}
	if len(images) != 1 {
		return image{}, fmt.Errorf("docker image inspect lists %d images; want one", len(images))
	}
	found := images[0]
	if platform, want := found.OS+"/"+found.Architecture, "linux/"+runtime.GOARCH; platform != want {
		return image{}, fmt.Errorf("it is for %s; want an image for %s", platform, want)
	}
	return found, nil
}

// OpenImage returns the file system of an image of the local Docker engine. It is unpacked once, into the user's cache.
func OpenImage(ctx context.Context, name string, progress io.Writer) (FS, error) {
	found, err := inspect(ctx, name)
	if err != nil {
		return FS{}, err
	}
	cache, err := gobuild.Open("images")
	if err != nil {
		return FS{}, err
	}
	// The user who unpacks an image owns its files, so each user has a copy. Copies of an earlier layout lack "v2".
	dir := filepath.Join(cache.Dir, fmt.Sprintf("%.16s-%d-v2", strings.TrimPrefix(found.ID, "sha256:"), os.Geteuid()))
	unlock, err := cache.Lock(ctx, dir+".lock")
	if err != nil {
		return FS{}, err
	}
	defer unlock()
	if _, err := os.Stat(dir); err != nil {
		cache.RemoveUnused()
		fmt.Fprintf(progress, "unpacking the image %s, once; kept in %s\n", name, dir)
		if err := unpackImage(ctx, found.ID, dir); err != nil {
			return FS{}, err
		}
	}
	if err := errors.Join(saveConfig(dir, found.Config), cache.MarkUsed(dir)); err != nil {
		return FS{}, err
	}
	root, err := filepath.EvalSymlinks(filepath.Join(dir, "root"))
	return FS{Root: root, Image: found.Config, unpacked: true}, err
}

// saveConfig replaces the configFile atomically, since other runs may be reading it.
func saveConfig(dir string, config ImageConfig) error {
	data, err := json.Marshal(config)
	if err != nil {
		return err
	}
	return atomicfile.ReplaceFile(filepath.Join(dir, configFile), data, 0o600)
}

// Unpacked returns the file system that OpenImage returned with this Root. Its Image is empty if the cache no longer
// has it, as when a recorded run is read on another machine.
func Unpacked(root string) FS {
	f := FS{Root: root, unpacked: true}
	if data, err := os.ReadFile(filepath.Join(filepath.Dir(root), configFile)); err == nil {
		_ = json.Unmarshal(data, &f.Image) // saveConfig wrote it
	}
	return f
}

// unpackImage makes the directory, with the image's files in its subdirectory root.
func unpackImage(ctx context.Context, id, dir string) error {
	part := dir + ".part"
	defer os.RemoveAll(part)
	// Others stay out, as its programs may set their user id.
	err := errors.Join(os.RemoveAll(part), os.Mkdir(part, 0o700), os.Mkdir(filepath.Join(part, "root"), 0o755))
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
	_, err = output(exec.CommandContext(ctx, "tar", "-xp", "--no-same-owner", "--anchored", "--exclude=dev/*",
		"-f", archive, "-C", filepath.Join(part, "root")))
	if err != nil {
		return err
	}
	if err := errors.Join(saveOwners(archive, part), os.Chmod(filepath.Join(part, "root"), 0o755)); err != nil {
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
	if ended, ok := errors.AsType[*exec.ExitError](err); ok && len(ended.Stderr) > 0 {
		said := bytes.TrimSpace(ended.Stderr)
		err = fmt.Errorf("%s: %s", cmd.Args[0], said[bytes.LastIndexByte(said, '\n')+1:])
	}
	return strings.TrimSpace(string(out)), err
}
