package program

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/lib/input"
	"github.com/reckon-bench/reckon/reckon/machine/files"
)

// description is the content of a file that describes a store, and the value of --program. A plan
// records its content, so that a recorded run can be read without the file.
type description struct {
	// Name is what results call the store; that of the file where it has none.
	Name string `yaml:"name" json:"name,omitempty"`
	// Settings are placeholders of the description's own, with their defaults; --program-set changes them.
	Settings map[string]string `yaml:"settings" json:"settings,omitempty"`
	// Needs has the Debian package of each program and file that must be on the machine.
	Needs map[string]string `yaml:"needs" json:"needs,omitempty"`
	// Build has the source of each Go program that {bin} is to have; see buildPrograms.
	Build map[string]string `yaml:"build" json:"build,omitempty"`
	// Root is the directory that members have as their file system, in place of the machine's.
	Root string `yaml:"root" json:"root,omitempty"`
	// Share has the machine's files that members see in a root, beside {dir} and {bin}; see resolvePaths.
	Share []string `yaml:"share" json:"share,omitempty"`
	// User is the user as whom members run.
	User string `yaml:"user" json:"user,omitempty"`
	// Command is the program of a member, and its arguments.
	Command []string `yaml:"command" json:"command"`
	// Peer is one entry of {peers}, which is the comma list of all members.
	Peer        string            `yaml:"peer" json:"peer,omitempty"`
	Environment map[string]string `yaml:"environment" json:"environment,omitempty"`
	Status      statusFields      `yaml:"status" json:"status"`
	// Client is a program that carries operations out; see programClient.
	Client []string `yaml:"client" json:"client"`
	// Guarantees are what the store promises, by the keys of checksByGuarantee; nil is all of them, and an empty list
	// none.
	Guarantees []string `yaml:"guarantees" json:"guarantees,omitzero"`
	// Target is one entry of {targets}, which is the comma list of the members that the client
	// uses: {addr}:PORT.
	Target string `yaml:"target" json:"target"`
}

// linearizable is the name of a guarantee, and of the check that tests it.
const linearizable = "linearizable"

// checksByGuarantee maps each guarantee to the checks that test it. linearizable implies all others.
var checksByGuarantee = map[string][]string{
	linearizable: {linearizable, "durable", "lost-update", "set", "converges", "sessions"},
	// No acknowledged write is lost.
	"durable": {"durable", "lost-update", "set", "converges"},
	// Clients see their own writes, and never older data than before.
	"sessions": {"sessions"},
}

// placeholder matches what is filled into a description.
var placeholder = regexp.MustCompile(`\{[a-z_]+\}`)

// The placeholders that depend on the member, and those that depend on the description file.
var (
	memberPlaceholders = []string{"{name}", "{number}", "{addr}", "{dir}", "{election_ms}"}
	filePlaceholders   = []string{"{here}", "{bin}"}
)

const maxDescriptionBytes = 1 << 20

// Type returns what the value of the flag is called.
func (*description) Type() string { return "file" }

// String returns the content, as a plan records it.
func (d *description) String() string {
	if len(d.Command) == 0 {
		return ""
	}
	b, err := json.Marshal(d)
	if err != nil {
		panic(err) // a description holds only strings
	}
	return string(b)
}

// Set accepts a file's name, the name of a store that comes with reckon, or the content of a file in JSON, as
// String returns it. The errors wrap nothing, because a flag shows the innermost.
func (d *description) Set(s string) error {
	text := s
	here := ""
	read := description{}
	if !strings.HasPrefix(s, "{") {
		file, err := descriptionFile(s)
		if err != nil {
			return fmt.Errorf("%v", err)
		}
		b, err := flags.ReadFile(file, maxDescriptionBytes)
		if err != nil {
			return fmt.Errorf("want a YAML file that describes a store: %v", err)
		}
		text = string(b)
		if here, err = filepath.Abs(filepath.Dir(file)); err != nil {
			return fmt.Errorf("find its directory: %v", err)
		}
		read.Name = strings.TrimSuffix(filepath.Base(file), filepath.Ext(file))
	}
	read, err := input.ReadYAML([]byte(text), read.withYAML)
	if err == nil && here != "" {
		err = read.checkTarget()
	}
	if err != nil {
		return fmt.Errorf("%v", err)
	}
	if here != "" {
		read.resolvePaths(here)
	}
	*d = read
	return nil
}

// withYAML returns the description with the keys of the text, and an error if that is not valid.
func (d description) withYAML(text []byte) (description, error) {
	dec := yaml.NewDecoder(bytes.NewReader(text))
	dec.KnownFields(true)
	if err := dec.Decode(&d); errors.Is(err, io.EOF) {
		return d, errors.New("empty: want command, client and target")
	} else if err != nil {
		return d, explainYAMLError(string(text), err)
	}
	err := d.validate()
	return d, err
}

// descriptionFile returns the file of that name or, where there is none, the description of the store of that
// name that comes with reckon.
func descriptionFile(name string) (string, error) {
	if info, err := os.Stat(name); (err == nil && !info.IsDir()) || strings.ContainsAny(name, "/.") {
		return name, nil
	}
	binary, err := os.Executable()
	if err != nil {
		return "", err
	}
	bundled := bundledStores(binary)
	if file := bundled[name]; file != "" {
		return file, nil
	}
	if len(bundled) == 0 {
		return "", errors.New("want a YAML file that describes a store: there is none of that name, " +
			"and there are no examples beside " + binary)
	}
	return "", fmt.Errorf("there is no such file, and %w", flags.Suggest("store", name, slices.Sorted(maps.Keys(bundled))))
}

// bundledStores returns the description files that come with reckon, by store name. The examples are beside the binary
// in an archive, above it in a clone or an image, and under share in an installed package.
func bundledStores(binary string) map[string]string {
	all := map[string]string{}
	for _, examples := range []string{"examples", "../examples", "../share/reckon/examples"} {
		for _, file := range files.Glob(filepath.Join(filepath.Dir(binary), examples), "stores/*/*.yaml") {
			name := filepath.Base(filepath.Dir(file))
			if _, found := all[name]; !found && filepath.Base(file) == name+".yaml" {
				all[name] = file
			}
		}
	}
	return all
}

// An entry is a value of the description, with its key and what may be filled in.
type entry struct {
	key, value string
	allowed    []string
}

// entries returns every value with placeholders.
func (d *description) entries() (all []entry) {
	add := func(key string, allowed []string, values ...string) {
		for _, v := range values {
			all = append(all, entry{key, v, allowed})
		}
	}
	var settings []string
	for _, name := range slices.Sorted(maps.Keys(d.Settings)) {
		settings = append(settings, "{"+name+"}")
	}
	inStatusCommand := slices.Concat(filePlaceholders, memberPlaceholders, settings)
	inCommand := slices.Concat(inStatusCommand, []string{"{peers}"})
	add("command", inCommand, d.Command...)
	for _, name := range slices.Sorted(maps.Keys(d.Environment)) {
		add("environment."+name, inCommand, d.Environment[name])
	}
	for _, name := range slices.Sorted(maps.Keys(d.Needs)) {
		add("needs", settings, name)
	}
	for _, name := range slices.Sorted(maps.Keys(d.Build)) {
		add("build."+name, slices.Concat([]string{"{here}"}, settings), d.Build[name])
	}
	add("root", []string{"{here}"}, d.Root)
	add("share", slices.Concat([]string{"{here}", "{name}", "{number}"}, settings), d.Share...)
	add("client", slices.Concat(filePlaceholders, []string{"{targets}"}, settings), d.Client...)
	inQuery := slices.Concat(memberPlaceholders, settings)
	add("peer", inQuery, d.Peer)
	add("target", inQuery, d.Target)
	s := d.Status
	add("status.command", inStatusCommand, s.Command...)
	add("status.url", inQuery, s.URL)
	add("status.tcp.address", inQuery, s.TCP.Address)
	add("status.tcp.send", inQuery, s.TCP.Send)
	add("status.ready", inQuery, s.Ready)
	add("status.leader", inQuery, s.Leader)
	add("status.term", inQuery, s.Term)
	return all
}

// programName matches the name of a program that is built.
var programName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]*$`)

// validate refuses a description that lacks something, or has placeholders that nothing fills in.
func (d *description) validate() error {
	switch {
	case len(d.Command) == 0 || d.Command[0] == "":
		return errors.New("command is missing: the program of a member and its arguments, as a list")
	case len(d.Client) == 0 || d.Client[0] == "":
		return errors.New("client is missing: want the client program and its arguments, as a list")
	case d.Target == "":
		return errors.New("target is missing: where a member serves clients, {addr}:PORT")
	}
	if err := d.Status.validate(); err != nil {
		return err
	}
	for name := range d.Settings {
		p := "{" + name + "}"
		switch {
		case placeholder.FindString(p) != p:
			return fmt.Errorf("settings: %q: want a name of lower-case letters and _", name)
		case slices.Contains(slices.Concat(filePlaceholders, memberPlaceholders, []string{"{peers}", "{targets}"}), p):
			return fmt.Errorf("settings: %q is a built-in placeholder; choose another name", name)
		}
	}
	for _, name := range d.Guarantees {
		if _, known := checksByGuarantee[name]; !known {
			return fmt.Errorf("guarantees: %w",
				flags.Suggest("guarantee", name, slices.Sorted(maps.Keys(checksByGuarantee))))
		}
	}
	for name := range d.Build {
		if !programName.MatchString(name) {
			return fmt.Errorf("build: %q: want the name of a program", name)
		}
	}
	for _, e := range d.entries() {
		for _, p := range placeholder.FindAllString(e.value, -1) {
			if !slices.Contains(e.allowed, p) {
				return fmt.Errorf("%s: %w", e.key, flags.Suggest("placeholder", p, e.allowed))
			}
		}
	}
	return nil
}

// checkTarget returns an error if the target is not an address with a port. It is separate from validate, because
// recorded runs that failed may have such a target.
func (d *description) checkTarget() error {
	for name := range d.Settings {
		if strings.Contains(d.Target, "{"+name+"}") {
			return nil // --program-set may change it
		}
	}
	example := reckon.Member{Name: "n1", Addr: netip.IPv4Unspecified()}
	target := (&program{description: *d}).memberReplacer(example).Replace(d.Target)
	if _, port, err := net.SplitHostPort(target); err != nil || port == "" {
		return fmt.Errorf("target: %q: want {addr}:PORT", d.Target)
	}
	return nil
}

// herePath matches the path of a file that comes with a description.
var herePath = regexp.MustCompile(`\{here\}[^\s,:;"']*`)

// resolvePaths replaces {here} with the description's directory. Files under it that a member's command or environment
// names are added to Share.
func (d *description) resolvePaths(here string) {
	for _, value := range slices.Concat(d.Command, slices.Sorted(maps.Values(d.Environment))) {
		d.Share = append(d.Share, herePath.FindAllString(value, -1)...)
	}
	absolute := func(path string) string {
		if path == "" || filepath.IsAbs(path) || strings.HasPrefix(path, "{here}") {
			return strings.ReplaceAll(path, "{here}", here)
		}
		return filepath.Join(here, path)
	}
	d.Root = absolute(d.Root)
	for i := range d.Share {
		d.Share[i] = absolute(d.Share[i])
	}
	for _, list := range [][]string{d.Command, d.Client, d.Status.Command} {
		for i := range list {
			list[i] = strings.ReplaceAll(list[i], "{here}", here)
		}
	}
	for _, values := range []map[string]string{d.Environment, d.Build} {
		for name, value := range values {
			values[name] = strings.ReplaceAll(value, "{here}", here)
		}
	}
}
