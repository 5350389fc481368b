package config

import (
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/reckon-bench/reckon/reckon/lib/input"
)

// readYAML reads each document of the file. If one has containers, only those count.
func (r *reader) readYAML() {
	r.searched = r.text
	decoder := yaml.NewDecoder(strings.NewReader(r.text))
	var starts []start
	for r.err == nil {
		var node yaml.Node
		var document any
		err := decoder.Decode(&node)
		if err == io.EOF {
			break
		} else if err == nil {
			err = node.Decode(&document)
		}
		if err != nil {
			r.err = input.ExplainYAML(r.text, err)
			return
		}
		starts = append(starts, r.readDocument(document, &node)...)
	}
	hasSettings := slices.ContainsFunc(starts, func(s start) bool { return len(r.settingsOf(s)) > 0 })
	if len(r.config.Members) == 0 && !hasSettings {
		r.addLonelyContainers()
	}
	if len(r.config.Members) == 0 {
		r.addMember("", starts)
	}
}

// readDocument adds the members of a document with containers, and returns the starts of any other.
func (r *reader) readDocument(document any, node *yaml.Node) []start {
	d, isMapping := document.(map[string]any)
	if !isMapping {
		return r.readProcess(nil, r.locate(items(document)...))
	}
	isRKE := child(d, "services", "etcd", "extra_args") != nil || child(d, "services", "etcd", "extra_env") != nil
	if services, ok := d["services"].(map[string]any); ok && !isRKE {
		r.readCompose(services)
		return nil
	}
	isManifest := d["kind"] != nil || d["spec"] != nil
	if isManifest {
		r.readManifest(d, "")
	}
	if len(r.config.Members) > 0 {
		return nil
	}
	if starts, ok := r.readFindings(d, node); ok || isManifest {
		return starts
	}
	return []start{r.readOwnFile(d)}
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
func (r *reader) readOwnFile(file map[string]any) start {
	delete(file, "version") // a flag of etcd, but a key only of other programs' files
	for _, key := range slices.Sorted(maps.Keys(file)) {
		if transportKey.MatchString(key) {
			r.config.Ignored = append(r.config.Ignored, key)
			delete(file, key)
		}
	}
	return start{flags: r.readSection("", file)}
}

// keyToFlag corrects the keys of etcd's file that are spelled unlike their flags.
var keyToFlag = strings.NewReplacer("snapshot-catch-up-entries", "snapshot-catchup-entries")

// sectionPrefixes has, for each section of etcd's file, what its keys begin with as flags.
var sectionPrefixes = map[string]string{
	"client-transport-security": "",
	"peer-transport-security":   "peer-",
	"socket-options":            "socket-",
}

// readSection returns the keys of etcd's own file, or of one of its sections, as flags.
func (r *reader) readSection(prefix string, section map[string]any) (flags []Setting) {
	for _, key := range r.locate(slices.Sorted(maps.Keys(section))...) {
		r.checkSpaces(key)
		inner, nested := section[key.text].(map[string]any)
		switch innerPrefix, known := sectionPrefixes[key.text]; {
		case nested && known:
			flags = append(flags, r.readSection(innerPrefix, inner)...)
		case nested:
			flags = append(flags, r.readSection(prefix+key.text+"-", inner)...)
		default:
			name := keyToFlag.Replace(prefix + key.text)
			flags = append(flags, r.newSetting(name, word{r.asFlag(name, section[key.text]), key.place}))
		}
	}
	return flags
}

// asFlag returns a value of etcd's file as a command line has it.
func (r *reader) asFlag(name string, value any) string {
	s := scalar(value)
	switch r.flagValue(name).(type) {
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
