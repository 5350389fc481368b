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

	"github.com/reckon-bench/reckon/internal/syntax/yamlerr"
)

// readYAML reads each document of the file.
func (p *parser) readYAML(file []byte) error {
	decoder := yaml.NewDecoder(bytes.NewReader(file))
	var documents []any
	for {
		var document any
		err := decoder.Decode(&document)
		if err == io.EOF {
			break
		}
		if err != nil {
			return yamlerr.Explain(string(file), err)
		}
		documents = append(documents, document)
	}
	members := p.documentMembers(documents)
	for _, document := range documents {
		if err := p.readDocument(document); err != nil {
			return err
		}
	}
	p.keepFirst(members)
	return nil
}

func (p *parser) readDocument(document any) error {
	d, isMapping := document.(map[string]any)
	if !isMapping {
		return p.readCommand(items(document), false)
	}
	isRKE := child(d, "services", "etcd", "extra_args") != nil || child(d, "services", "etcd", "extra_env") != nil
	if services, ok := d["services"].(map[string]any); ok && !isRKE {
		return p.readCompose(services)
	}
	isManifest := d["kind"] != nil || d["spec"] != nil
	if all := etcdContainers(d); isManifest && len(all) > 0 {
		return p.readContainer(all[0])
	}
	if lists := findSettingLists(nil, d); len(lists) > 0 {
		return p.readSettingLists(lists)
	}
	if !isManifest {
		p.readOwnFile(d)
	}
	return nil
}

// child returns the value below the keys, or nil.
func child(value any, keys ...string) any {
	for _, key := range keys {
		mapping, _ := value.(map[string]any)
		value = mapping[key]
	}
	return value
}

// items returns the items of a list, or a single value, as words. The entries of a mapping, and items with a name and
// a value, become name=value. An entry without a value becomes its name.
func items(value any) (words []string) {
	switch v := value.(type) {
	case nil:
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(v)) {
			if v[name] != nil {
				name += "=" + scalar(v[name])
			}
			words = append(words, name)
		}
	case []any:
		for _, item := range v {
			if name := child(item, "name"); name != nil {
				item = scalar(name) + "=" + scalar(child(item, "value"))
			}
			words = append(words, scalar(item))
		}
	default:
		words = append(words, scalar(v))
	}
	return words
}

// transportKey matches the flags that etcd's file has only within a section on TLS (configJSON in embed/config.go).
var transportKey = regexp.MustCompile(`^(peer-)?((client-)?(cert|key)-file|trusted-ca-file|client-cert-auth|auto-tls)$`)

// readOwnFile reads etcd's own file.
func (p *parser) readOwnFile(file map[string]any) {
	file = maps.Clone(file) // it may be read twice
	delete(file, "version") // a flag of etcd, but a key only of other programs' files
	for _, key := range slices.Sorted(maps.Keys(file)) {
		if transportKey.MatchString(key) {
			p.ignored = append(p.ignored, Setting{Name: key})
			delete(file, key)
		}
	}
	p.readSection("", file)
}

// keyToFlag corrects the keys of etcd's file that are spelled unlike their flags.
var keyToFlag = strings.NewReplacer("snapshot-catch-up-entries", "snapshot-catchup-entries")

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
			name := keyToFlag.Replace(prefix + key)
			p.fromFlags = append(p.fromFlags, Setting{name, p.asFlag(name, section[key])})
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

// etcdContainers returns the containers of a manifest that run etcd. Within a pod, the name etcd wins over an image of
// that name, which a sidecar may have too.
func etcdContainers(manifest any) (all []map[string]any) {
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
					all = append(all, c)
				}
			}
			if len(all) > 0 {
				return all
			}
		}
		children = []any{m["items"], m["spec"], m["template"]}
	}
	for _, inner := range children {
		all = append(all, etcdContainers(inner)...)
	}
	return all
}

// readContainer reads the variables and the command line of a container.
func (p *parser) readContainer(c map[string]any) error {
	p.found.Image = scalar(c["image"])
	if err := p.readEnv(c["env"]); err != nil {
		return err
	}
	if c["envFrom"] != nil {
		p.found.Unread = append(p.found.Unread, "envFrom")
	}
	return p.readCommand(slices.Concat(items(c["command"]), items(c["args"])), false)
}

// readEnv reads a mapping or a list of variables.
func (p *parser) readEnv(env any) error {
	list, _ := env.([]any)
	for i, word := range items(env) {
		name, value, _ := strings.Cut(word, "=")
		if list != nil && child(list[i], "valueFrom") != nil {
			p.found.sources[name] = describeSource(child(list[i], "valueFrom"))
			delete(p.variables, name)
			value = "$(" + name + ")" // which stays undefined
		}
		if err := p.define(name, value); err != nil {
			return err
		}
	}
	return nil
}

func describeSource(valueFrom any) string {
	kind, ref := "ConfigMap", child(valueFrom, "configMapKeyRef")
	if ref == nil {
		kind, ref = "Secret", child(valueFrom, "secretKeyRef")
	}
	if ref == nil {
		return "the running pod"
	}
	return fmt.Sprintf("the key %q of the %s %q", scalar(child(ref, "key")), kind, scalar(child(ref, "name")))
}
