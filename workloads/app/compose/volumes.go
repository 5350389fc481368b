package compose

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/reckon-bench/reckon/reckon/flags"
)

// A Volume is anything that is mounted into a service.
type Volume struct {
	Kind     VolumeKind
	Source   string
	Target   string
	ReadOnly bool
	NoCopy   bool // a Named volume starts empty, whatever the image has at Target
}

// VolumeKind says what a Volume's Source is.
type VolumeKind int

// The kinds of volumes.
const (
	Bind    VolumeKind = iota // a path on the machine
	Named                     // the name of a volume; "" for one that no other instance shares
	Tmpfs                     // nothing
	Content                   // the content of a config or secret
)

// translateVolumes returns the service's mounts, parents first, and those that cannot be honoured.
func translateVolumes(file *types.Project, s types.ServiceConfig) (all []Volume, refusals []string) {
	add := func(v Volume, err error) {
		if err == nil && v.Kind == Bind {
			err = checkBindSource(v.Source)
		}
		if err != nil {
			refusals = append(refusals, err.Error())
		}
		v.Target = path.Join("/", v.Target)
		all = append(all, v)
	}
	for _, v := range s.Volumes {
		add(translateVolume(v))
	}
	for _, spec := range s.Tmpfs {
		target, _, _ := strings.Cut(spec, ":")
		add(Volume{Kind: Tmpfs, Target: target}, nil)
	}
	for _, c := range s.Configs {
		add(fileVolume(file, types.FileObjectConfig(file.Configs[c.Source]), types.FileReferenceConfig(c), "/"))
	}
	for _, c := range s.Secrets {
		add(fileVolume(file, types.FileObjectConfig(file.Secrets[c.Source]), types.FileReferenceConfig(c), "/run/secrets"))
	}
	slices.SortStableFunc(all, func(a, b Volume) int { return strings.Compare(a.Target, b.Target) })
	return all, refusals
}

func translateVolume(config types.ServiceVolumeConfig) (Volume, error) {
	v := Volume{Source: config.Source, Target: config.Target, ReadOnly: config.ReadOnly}
	switch config.Type {
	case types.VolumeTypeBind:
		v.Kind = Bind
	case types.VolumeTypeTmpfs:
		v.Kind = Tmpfs
	case types.VolumeTypeVolume:
		v.Kind, v.NoCopy = Named, config.Volume != nil && config.Volume.NoCopy
		if config.Volume != nil && config.Volume.Subpath != "" {
			return v, fmt.Errorf("a subpath of the volume %s", v.Source)
		}
	default:
		return v, fmt.Errorf("a volume of type %s", config.Type)
	}
	return v, nil
}

// fileVolume returns the mount of a config or secret. A relative target is below dir.
func fileVolume(
	file *types.Project, object types.FileObjectConfig, ref types.FileReferenceConfig, dir string,
) (Volume, error) {
	v := Volume{Kind: Content, Source: object.Content, Target: cmp.Or(ref.Target, ref.Source), ReadOnly: true}
	if !path.IsAbs(v.Target) {
		v.Target = path.Join(dir, v.Target)
	}
	switch {
	case bool(object.External):
		return v, fmt.Errorf("the external config or secret %s", ref.Source)
	case object.Environment != "":
		v.Source = file.Environment[object.Environment]
	case object.File != "":
		v.Kind = Bind
		v.Source = object.File
		if _, err := os.Stat(object.File); err != nil {
			return v, fmt.Errorf("the config or secret %s (%w)", ref.Source, err)
		}
		flags.NoteSecret(object.File)
	}
	return v, nil
}

// checkBindSource returns an error unless the path can be mounted copy-on-write. A missing path becomes an empty
// directory, as under Compose.
func checkBindSource(source string) error {
	if path.Base(source) == "docker.sock" {
		return errors.New("the Docker socket")
	}
	for _, dir := range []string{"/dev/", "/proc/", "/sys/"} {
		if strings.HasPrefix(source+"/", dir) {
			return fmt.Errorf("a mount of the machine's %s", source)
		}
	}
	info, err := os.Stat(source)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return fmt.Errorf("a mount of %s (%w)", source, errors.Unwrap(err))
	case !info.IsDir() && !info.Mode().IsRegular():
		return fmt.Errorf("a mount of the socket, pipe or device %s", source)
	}
	return nil
}
