package etcdconfig

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/reckon-bench/reckon/internal/yamlerr"
)

// readYAML reads etcd's own file, a list of flags, or manifests.
func (p *parser) readYAML(file []byte) error {
	decoder := yaml.NewDecoder(bytes.NewReader(file))
	for {
		var document any
		err := decoder.Decode(&document)
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return yamlerr.Explain(string(file), err)
		}
		switch d := document.(type) {
		case []any:
			err = p.readCommand(d)
		case map[string]any:
			if d["kind"] == nil && d["spec"] == nil {
				p.readSection("", d)
			} else if c := etcdContainer(d); c != nil {
				err = p.readContainer(c)
			}
		}
		if err != nil {
			return err
		}
	}
}

// sectionPrefixes has, for each section of etcd's file, what its keys begin with as flags.
var sectionPrefixes = map[string]string{
	"client-transport-security": "",
	"peer-transport-security":   "peer-",
	"socket-options":            "socket-",
}

// readSection reads the keys of etcd's own file, or of one of its sections.
func (p *parser) readSection(prefix string, section map[string]any) {
	for _, key := range slices.Sorted(maps.Keys(section)) {
		inner, nested := section[key].(map[string]any)
		switch innerPrefix, known := sectionPrefixes[key]; {
		case nested && known:
			p.readSection(innerPrefix, inner)
		case nested:
			p.readSection(prefix+key+"-", inner)
		default:
			p.fromFlags = append(p.fromFlags, Setting{prefix + key, p.asFlag(prefix+key, section[key])})
		}
	}
}

// asFlag returns a value of etcd's file as a command line has it.
func (p *parser) asFlag(name string, value any) string {
	s := scalar(value)
	switch p.flagValue(name).(type) {
	case time.Duration: // the file counts nanoseconds
		if n, err := strconv.ParseInt(s, 10, 64); err == nil {
			return time.Duration(n).String()
		}
	case bool: // etcd reads YAML 1.1, which has more words for these
		switch strings.ToLower(s) {
		case "yes", "y", "on":
			return "true"
		case "no", "n", "off":
			return "false"
		}
	}
	return s
}

// scalar returns a value as text, and a list with commas between its items.
func scalar(value any) string {
	switch v := value.(type) {
	case nil:
		return ""
	case float64:
		return strconv.FormatFloat(v, 'f', -1, 64)
	case []any:
		var items []string
		for _, item := range v {
			items = append(items, scalar(item))
		}
		return strings.Join(items, ",")
	}
	return fmt.Sprint(value)
}

// etcdContainer returns the container of a manifest that runs etcd, or nil. The name etcd wins over an image of that
// name, which a sidecar may have too.
func etcdContainer(manifest any) map[string]any {
	var children []any
	switch m := manifest.(type) {
	case []any:
		children = m
	case map[string]any:
		containers, _ := m["containers"].([]any)
		for _, matches := range []func(c map[string]any) bool{
			func(c map[string]any) bool { return c["name"] == "etcd" },
			func(c map[string]any) bool { return strings.Contains(scalar(c["image"]), "etcd") },
		} {
			for _, item := range containers {
				if c, ok := item.(map[string]any); ok && matches(c) {
					return c
				}
			}
		}
		children = []any{m["items"], m["spec"], m["template"]}
	}
	for _, child := range children {
		if c := etcdContainer(child); c != nil {
			return c
		}
	}
	return nil
}

// readContainer reads the variables and the command line of a container.
func (p *parser) readContainer(c map[string]any) error {
	p.image = scalar(c["image"])
	variables, _ := c["env"].([]any)
	for _, item := range variables {
		if v, ok := item.(map[string]any); ok && v["value"] != nil {
			if err := p.define(scalar(v["name"]), scalar(v["value"])); err != nil {
				return err
			}
		}
	}
	command, _ := c["command"].([]any)
	args, _ := c["args"].([]any)
	return p.readCommand(slices.Concat(command, args))
}

// readCommand reads a command line that is a list. The argument after -c is a shell's script.
func (p *parser) readCommand(list []any) error {
	var words []string
	for _, item := range list {
		if n := len(words); n > 0 && shellOption.MatchString(words[n-1]) {
			return p.readScript(scalar(item))
		}
		words = append(words, scalar(item))
	}
	return p.readWords(words)
}

// shellOption matches -c, also beside other options of a shell, as in -ec.
var shellOption = regexp.MustCompile(`^-[eux]*c[eux]*$`)
