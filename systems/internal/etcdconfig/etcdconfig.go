// Package etcdconfig reads the files in which people keep the configuration of an etcd member: etcd's YAML file, a
// Kubernetes manifest such as kubeadm's static pod, a Compose file, the configuration of a Kubernetes distribution, a
// systemd unit, a script, a file of ETCD_* variables, or a list of flags. It does not judge the settings.
package etcdconfig

import (
	"bytes"
	"flag"
	"regexp"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/text"
)

// A Setting is one flag of etcd, without its dashes, and the value as a command line has it.
type Setting struct{ Name, Value string }

// A Config is what one file says.
type Config struct {
	Settings []Setting // each name once, and no empty value
	Image    string    // of the container; "" unless the file is a manifest or a Compose file
	Service  string    // its name in a Compose file
	// Interpolated is set for a Compose file. Its values may come from secret variables, so errors must not show them.
	Interpolated bool
	// Others are the further members that the file starts.
	Others []Config
	// Unread names files and variables that may hold further settings.
	Unread []string
	// Missed names flags to which the text seems to give a value, in a place that Parse does not understand.
	Missed []string
	// Unused names settings to which the file gives a value that none of its members gets.
	Unused []string
	// Unset names settings whose variables the script unsets. They keep their values, as that command may never run.
	Unset []string
	// Warnings are for the user, and have no values of settings.
	Warnings []string

	sources map[string]string // of the variables that Kubernetes fills in, by name
}

// Source says from where Kubernetes takes a setting's value, such as a ConfigMap. It returns "" for any other value.
func (c Config) Source(value string) string {
	for _, m := range reference.FindAllStringSubmatch(value, -1) {
		if source := c.sources[m[1]+m[2]+m[3]]; source != "" {
			return source
		}
	}
	return ""
}

// Value returns the value of a setting, or "" if the file has none.
func (c Config) Value(name string) string {
	if i := slices.IndexFunc(c.Settings, func(s Setting) bool { return s.Name == name }); i >= 0 {
		return c.Settings[i].Value
	}
	return ""
}

// yamlStart matches a file that begins, after its comments, as YAML or JSON does.
var yamlStart = regexp.MustCompile(`\A(\s*#.*\n)*\s*(---|\{|\[\s*"|["']?[\w.-]+\+?["']?[ \t]*:(\s|\z))`)

// helmHeading matches the line that "helm get values" prints above the values. In YAML, it is a key without a value.
var helmHeading = regexp.MustCompile(`\A\s*(USER-SUPPLIED|COMPUTED) VALUES:`)

// Surroundings are what a Compose file may refer to. No other kind of file uses them.
type Surroundings struct {
	ReadFile func(path string) ([]byte, error) // the path is absolute, or relative to the Compose file
	Environ  []string
}

// Parse reads a file of any of these kinds. known has etcd's flags, whose types say how a value is written.
func Parse(file []byte, known *flag.FlagSet, around Surroundings) (Config, error) {
	file, err := text.Decode(file)
	if err != nil {
		return Config{}, err
	}
	file = bytes.ReplaceAll(file, []byte("\r\n"), []byte("\n"))
	file = bytes.ReplaceAll(file, []byte("\r"), []byte("\n"))
	p := newParser(known, around)
	if yamlStart.Match(file) || helmHeading.Match(file) {
		err = p.readYAML(file)
	} else {
		applyResets(file)
		err = p.readScript(string(file))
	}
	if err != nil {
		return Config{}, err
	}
	c := p.config()
	c.Unused = p.unusedSettings(c)
	if !p.isCompose { // its other services have settings of their own
		c.Missed = p.missedFlags(string(file))
	}
	return c, nil
}

// A parser collects the settings of one file.
type parser struct {
	known         *flag.FlagSet
	variables     map[string]string // all that the file defines
	fromVariables []Setting
	fromFlags     []Setting // which override those of variables
	around        Surroundings
	found         Config    // all but the settings
	ignored       []Setting // by etcd itself
	isCompose     bool

	ofOthers []Setting // those of a file with several members, of which the parser has only the first
	splits   int       // how often the parser has kept the first of several members
	isSetup  bool      // the start only prepares a member, and is stopped before that starts
	// flagVariables are the variables whose flags count only for the command that has the variable as an argument.
	flagVariables map[string]bool
}

func newParser(known *flag.FlagSet, around Surroundings) *parser {
	found := Config{sources: map[string]string{}}
	return &parser{known: known, around: around, variables: map[string]string{}, found: found}
}

// config returns what has been read.
func (p *parser) config() Config {
	c := p.found
	c.Interpolated = p.isCompose
	c.Settings = lastOfEach(slices.Concat(p.fromVariables, p.fromFlags))
	variables := Config{Settings: lastOfEach(p.fromVariables)}
	var twice []Setting
	for _, s := range lastOfEach(p.fromFlags) {
		if p.lookup(s.Name) != nil && variables.Value(s.Name) != "" {
			twice = append(twice, s)
		}
	}
	c.warn("etcd does not start if it gets a setting as both flag and variable; this run takes the flag", twice)
	c.warn("left out, as etcd ignores them outside client-transport-security and peer-transport-security", p.ignored)
	return c
}

// warn adds a warning that lists the settings, if there are any.
func (c *Config) warn(text string, settings []Setting) {
	var names []string
	for _, s := range settings {
		names = append(names, s.Name)
	}
	if len(names) > 0 {
		c.Warnings = append(c.Warnings, text+": "+strings.Join(names, ", "))
	}
}

// lastOfEach returns the last value of each name, unless that is empty, in the order in which the names first appear.
func lastOfEach(all []Setting) (last []Setting) {
	index := map[string]int{}
	for _, s := range all {
		if i, seen := index[s.Name]; seen {
			last[i] = s
			continue
		}
		index[s.Name] = len(last)
		last = append(last, s)
	}
	return slices.DeleteFunc(last, func(s Setting) bool { return s.Value == "" })
}

// flagValue returns the zero value of the flag's type, or nil if that is not a plain type or etcd has no such flag.
func (p *parser) flagValue(name string) any {
	if f := p.lookup(name); f != nil {
		if g, ok := f.Value.(flag.Getter); ok {
			return g.Get()
		}
	}
	return nil
}

// lookup also finds a flag by the name that it had while it was experimental.
func (p *parser) lookup(name string) *flag.Flag {
	return p.known.Lookup(strings.TrimPrefix(name, "experimental-"))
}
