package config

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
)

// A finding is what the file of a tool that deploys etcd says of it in one place. Such tools are Helm charts,
// operators, Cluster API and distributions of Kubernetes.
type finding struct {
	path    []string // its keys and indexes in the document
	cluster string   // the path of the key etcd or the resource above it
	value   any
	kind    findingKind
}

type findingKind int

const (
	ofFlags     findingKind = iota // a list or a mapping
	ofVariables                    // a list or a mapping
	ofImage
	ofKey // such as autoCompactionMode
	ofReplicas
	ofReference // to a ConfigMap or a Secret
	ofLookalike // a key that looks like tuning or TLS, but is named like no flag
)

// maxDepth bounds the length of a path.
const maxDepth = 32

var (
	argumentsKey = regexp.MustCompile(`(?i)(args?|arguments|flags)\+?$`)
	commandKey   = regexp.MustCompile(`(?i)(command|options)$`)
	// otherProgramKey matches the sections below etcd that describe jobs and further containers.
	otherProgramKey = regexp.MustCompile(`(?i)sidecar|(init|extra)containers|job|backup|defrag|exporter|proxy`)
	// otherProgramPath matches the further sections whose keys may be named like etcd's flags.
	otherProgramPath = regexp.MustCompile(`(?i)operator|client|external|gateway|ingress|metrics|probe|restore`)
	referenceKey     = regexp.MustCompile(`(?i)^(extraEnvVars(CM|Secret)|existingConfigMap|(extra)?envFrom)$`)
	// replicasPath matches the path from etcd's section to its number of members.
	replicasPath = regexp.MustCompile(`(?i)^((spec|statefulset|cluster|deploy|highAvailability)\.)*replica(s|Count)$|` +
		`^(spec|cluster)\.size$`)
	operatorKind = regexp.MustCompile(`(?i)^etcd(cluster)?$`)
	camelCase    = regexp.MustCompile(`^[a-z]+[A-Z][A-Za-z]*$`)
	// topLevelLists need no key etcd above them. They are those of K3s and RKE2, and of a chart of etcd alone.
	topLevelLists = []string{"etcd-arg", "etcd-arg+", "extraEnvVars", "image"}
)

// tlsOn matches the end of a path that turns TLS on, with its value.
const tlsOn = `((secureTransport|tls|tls.?enabled?)=true$|tls[^=]*secret[^=]*=.)`

// lookalikes match path=value where a key may stand for a flag. The first match counts.
var lookalikes = []struct {
	flag    string
	pattern *regexp.Regexp
}{
	{"election-timeout", regexp.MustCompile(`(?i)^[^=]*election[^=]*(timeout|ms)[^=]*=[1-9]`)},
	{"heartbeat-interval", regexp.MustCompile(`(?i)^[^=]*heartbeat[^=]*=[1-9]`)},
	{"quota-backend-bytes", regexp.MustCompile(`(?i)^[^=]*quota[^.=]*=[1-9]`)},
	{"snapshot-count", regexp.MustCompile(`(?i)^[^=]*snapshot.?count[^=]*=[1-9]`)},
	{"auto-compaction-retention", regexp.MustCompile(`(?i)^[^=]*compact[^=]*retention[^=]*=[1-9]`)},
	{"peer-cert-file", regexp.MustCompile(`(?i)^[^=]*peer[^=]*` + tlsOn)},
	{"cert-file", regexp.MustCompile(`(?i)^[^=]*` + tlsOn)},
}

// lookalikeFlag returns the flag for which a path within etcd's section may stand, or "".
func lookalikeFlag(path, value string) string {
	if otherProgramPath.MatchString(strings.ReplaceAll(strings.ToLower(path), "client", "")) { // as in auth.client
		return ""
	}
	for _, l := range lookalikes {
		if l.pattern.MatchString(path + "=" + value) {
			return l.flag
		}
	}
	return ""
}

// A section is the part of a document that describes one cluster of etcd.
type section struct {
	depth   int  // the length of its path
	isNamed bool // it is below a key etcd
}

// find returns what a value and those below it say of etcd, without what they say of programs beside etcd. in is nil
// outside etcd's sections.
func (r *reader) find(path []string, value any, in *section) (all []finding) {
	if len(path) > maxDepth {
		return nil
	}
	key := ""
	if len(path) > 0 {
		key = path[len(path)-1]
	}
	switch {
	case in == nil && key == "etcd":
		in = &section{depth: len(path), isNamed: true}
	case in == nil && operatorKind.MatchString(scalar(child(value, "kind"))):
		return r.find(append(slices.Clip(path), "spec"), child(value, "spec"), &section{depth: len(path)})
	}
	if f, ok := r.classify(path, value, in); ok {
		return []finding{f}
	}
	if in != nil && otherProgramKey.MatchString(key) {
		return nil
	}
	mapping, _ := value.(map[string]any)
	list, _ := value.([]any)
	if len(path) == 0 && mapping["etcd"] != nil { // the chart of an application, whose variables are for its client
		mapping = maps.Clone(mapping)
		delete(mapping, "extraEnvVars")
		delete(mapping, "image")
	}
	path = slices.Clip(path)
	for _, key := range slices.Sorted(maps.Keys(mapping)) {
		all = append(all, r.find(append(path, key), mapping[key], in)...)
	}
	for i, item := range list {
		if isSidecar := key == "containers" && len(list) > 1 && child(item, "name") != "etcd"; !isSidecar {
			all = append(all, r.find(append(path, strconv.Itoa(i)), item, in)...)
		}
	}
	return all
}

// classify reports whether a value says something of etcd by itself.
func (r *reader) classify(path []string, value any, in *section) (f finding, ok bool) {
	isTopLevelList := len(path) == 1 && slices.Contains(topLevelLists, path[0])
	if len(path) == 0 || (in == nil && !isTopLevelList) {
		return f, false
	}
	in = cmp.Or(in, &section{})
	f = finding{path: path, cluster: strings.Join(path[:in.depth], "."), value: value}
	key := path[len(path)-1]
	below := strings.Join(path[in.depth:], ".")
	_, isMapping := value.(map[string]any)
	_, isList := value.([]any)
	words := items(value)
	isOwn := !otherProgramPath.MatchString(strings.TrimSuffix(below, key))
	hasFlags := slices.ContainsFunc(words, func(w string) bool { return r.isEtcdFlag("--" + w) })
	isCommand := isList && commandKey.MatchString(key) && !otherCommand.MatchString(strings.Join(words, " "))
	switch {
	case isOwn && !isMapping && r.keyFlag(key, scalar(value)) != "":
		f.kind = ofKey
	case otherProgramKey.MatchString(key) || len(words) == 0:
		return f, false
	case isOwn && referenceKey.MatchString(key) && words[0] != "":
		f.kind = ofReference
	case (isMapping || isList) && slices.ContainsFunc(words, isEtcdVariable):
		f.kind = ofVariables
	case argumentsKey.MatchString(key) && (in.isNamed || isTopLevelList || (isOwn && hasFlags)):
		f.kind = ofFlags
	case isCommand && isOwn && hasFlags:
		f.kind = ofFlags
	case imageOf(key, value) != "" && (in.isNamed || len(path) <= in.depth+2):
		f.kind, f.value = ofImage, imageOf(key, value)
	case below == "spec.version":
		f.kind, f.value = ofImage, "etcd:"+scalar(value)
	case replicasPath.MatchString(below):
		f.kind = ofReplicas
	case !isMapping && !isList && lookalikeFlag(below, words[0]) != "":
		f.kind = ofLookalike
		f.value = lookalikeFlag(below, words[0])
	default:
		return f, false
	}
	return f, true
}

// sharedFlag matches the flags of etcd whose names many programs have, or which reckon never uses.
var sharedFlag = regexp.MustCompile(`^[a-z]+$|^log-|^discovery-|-(dir|file|token)$|client-cert-auth$|auto-tls$`)

// distinctFlag returns the flag that a key or a variable names in any spelling, if that tells of etcd. Otherwise it
// returns "".
func (r *reader) distinctFlag(key string) string {
	if name := r.folded[foldName(key)]; !sharedFlag.MatchString(name) {
		return name
	}
	return ""
}

// keyFlag returns the flag that a key of a chart sets to the value, or "".
func (r *reader) keyFlag(key, value string) string {
	switch {
	case value == "":
		return ""
	case foldName(key) == "loglevel" && slices.Contains([]string{"debug", "warn", "error"}, value):
		return "log-level" // operators have levels of their own
	}
	return r.distinctFlag(key)
}

// hasDistinctSetting reports whether any of the flags or variables tells of etcd.
func (r *reader) hasDistinctSetting(words []string) bool {
	return slices.ContainsFunc(words, func(w string) bool {
		name, _, _ := cutFlag(w)
		return (isEtcdVariable(w) || strings.HasPrefix(w, "--")) && r.distinctFlag(name) != ""
	})
}

// isEtcdChart reports whether a document has the values of a chart of etcd alone.
func (r *reader) isEtcdChart(document map[string]any) bool {
	repository := cmp.Or(scalar(child(document, "image", "repository")), stringOf(document["image"]))
	switch {
	case document["etcd"] != nil || document["kind"] != nil || document["name"] != nil:
		return false
	case repository != "" && (etcdProgram.MatchString(repository) || !strings.Contains(repository, "etcd")):
		return etcdProgram.MatchString(repository)
	}
	tag := strings.TrimPrefix(scalar(child(document, "image", "tag")), "v")
	isChart := repository == "" && strings.HasPrefix(tag, "3.")
	for key, value := range document {
		if r.lookup(key) != nil && strings.Contains(key, "-") { // etcd's own file
			return false
		}
		isSetting := camelCase.MatchString(key) && r.distinctFlag(key) != ""
		isChart = isChart || isSetting || r.hasDistinctSetting(items(value))
	}
	return isChart
}

func stringOf(value any) string {
	text, _ := value.(string)
	return text
}

func isEtcdVariable(word string) bool { return strings.HasPrefix(word, "ETCD_") && isAssignment(word) }

// imageOf returns the image of etcd that a key gives, or "".
func imageOf(key string, value any) string {
	image := scalar(value)
	switch tag := child(value, "tag"); {
	case key == "imageTag":
		image = "etcd:" + image
	case key != "image":
		return ""
	case tag != nil:
		image = cmp.Or(scalar(child(value, "repository")), "etcd") + ":" + scalar(tag)
	}
	if !etcdProgram.MatchString(image) {
		return ""
	}
	return image
}

// readFindings returns a start for each cluster of which the document has settings or an image. It reports false if the
// document says nothing of etcd in this way.
func (r *reader) readFindings(document map[string]any, node *yaml.Node) (starts []start, ok bool) {
	var in *section
	if r.isEtcdChart(document) {
		in = &section{}
	}
	byCluster := map[string][]finding{}
	var read []string
	var unread []Setting
	for _, f := range r.find(nil, document, in) {
		at := place{line: lineOf(node, f.path)}
		key := strings.Join(f.path, ".")
		switch f.kind {
		case ofReference:
			r.fail(at, "%s may hold settings of etcd; write them in this file instead", key)
		case ofLookalike:
			problem := fmt.Sprintf("%s on %v may set it, but reckon cannot read that key", key, at)
			unread = append(unread, Setting{Name: scalar(f.value), Values: []string{key, ""}, Problem: problem})
			continue
		case ofReplicas:
			r.addReplicas(f.value)
		default:
			byCluster[f.cluster] = append(byCluster[f.cluster], f)
		}
		read = append(read, key+" on "+at.String())
	}
	for _, cluster := range slices.Sorted(maps.Keys(byCluster)) {
		s := r.startOfFindings(byCluster[cluster], node)
		s.name = cluster
		s.place = place{file: cluster}
		starts = append(starts, s)
	}
	if len(read) > 0 {
		r.unread = append(r.unread, unread...)
		r.config.Notes = append(r.config.Notes, "read "+strings.Join(read, ", ")+"; "+
			"the settings that your chart or distribution adds are in etcd's log")
	}
	return starts, len(read) > 0
}

// startOfFindings returns the start of one cluster. Its lists of flags and variables beat its keys, as in a chart.
func (r *reader) startOfFindings(all []finding, node *yaml.Node) start {
	var env variables
	var arguments []word
	var keys []Setting
	var image string
	for _, f := range all {
		switch f.kind {
		case ofVariables:
			env = r.readEnv(env, f.value)
		case ofFlags:
			arguments = append(arguments, r.locate(items(f.value)...)...)
		case ofKey:
			name := r.keyFlag(f.path[len(f.path)-1], scalar(f.value))
			keys = append(keys, r.newSetting(name, word{scalar(f.value), place{line: lineOf(node, f.path)}}))
		default:
			image = cmp.Or(scalar(f.value), image)
		}
	}
	s := r.impliedStart(env, r.readArguments(expandInPod(env, arguments), true))
	s.image = image
	listed := r.settingsOf(s)
	for _, name := range settingNames([][]Setting{keys}) {
		if !slices.ContainsFunc(listed, func(l Setting) bool { return foldName(l.Name) == foldName(name) }) {
			given := slices.DeleteFunc(slices.Clone(keys), func(k Setting) bool { return k.Name != name })
			s.flags = append(s.flags, combine(given, "it has different values on "+listPlaces(given)))
		}
	}
	return s
}

// addReplicas notes a number of replicas of etcd. Anything but a number says nothing.
func (r *reader) addReplicas(value any) {
	n, _ := strconv.Atoi(scalar(value))
	r.config.Replicas = max(r.config.Replicas, n)
}

// lineOf returns the line of a path's last key. For a key that a merge brings in, it returns the line of its parent.
func lineOf(node *yaml.Node, path []string) int {
	line := node.Line
	for _, key := range path {
		if node.Kind == yaml.DocumentNode {
			node = node.Content[0]
		}
		node = cmp.Or(node.Alias, node)
		at, _ := strconv.Atoi(key)
		if node.Kind == yaml.MappingNode {
			for at = 0; at < len(node.Content) && node.Content[at].Value != key; {
				at += 2
			}
		}
		if at >= len(node.Content) {
			break
		}
		line = node.Content[at].Line
		if node.Kind == yaml.MappingNode {
			at++
		}
		node = node.Content[at]
	}
	return line
}
