package config

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A settingList is a list or mapping of etcd's flags or variables, or its image, within the file of a tool that deploys
// etcd: a Helm chart, Cluster API, or a distribution of Kubernetes.
type settingList struct {
	path  []string // its keys and indexes in the document
	value any
	kind  listKind
}

type listKind int

const (
	ofFlags listKind = iota
	ofVariables
	ofImage
)

// maxDepth bounds the length of a path.
const maxDepth = 32

var (
	argumentsKey = regexp.MustCompile(`(?i)(args?|arguments|flags)\+?$`)
	// otherProgramKey matches the sections below etcd that describe jobs and further containers.
	otherProgramKey = regexp.MustCompile(`(?i)sidecar|(init|extra)containers|job|backup|defrag|exporter|proxy`)
	// topLevelLists need no key etcd above them. They are those of K3s and RKE2, and of a chart of etcd alone.
	topLevelLists = []string{"etcd-arg", "etcd-arg+", "extraEnvVars", "image"}
)

// findSettingLists returns the lists below a key etcd, at any depth, without those of programs beside etcd.
func findSettingLists(path []string, value any) (all []settingList) {
	mapping, _ := value.(map[string]any)
	list, _ := value.([]any)
	if len(path) > maxDepth || isBesideEtcd(path) {
		return nil
	}
	if len(path) == 0 && mapping["etcd"] != nil { // the chart of an application, whose variables are for its client
		mapping = maps.Clone(mapping)
		delete(mapping, "extraEnvVars")
		delete(mapping, "image")
	}
	if slices.Contains(path, "etcd") || (len(path) == 1 && slices.Contains(topLevelLists, path[0])) {
		switch words := items(value); {
		case len(mapping)+len(list) > 0 && slices.ContainsFunc(words, isEtcdVariable):
			return []settingList{{path, value, ofVariables}}
		case argumentsKey.MatchString(path[len(path)-1]) && len(words) > 0:
			return []settingList{{path, value, ofFlags}}
		case imageOf(path[len(path)-1], value) != "":
			return []settingList{{path, imageOf(path[len(path)-1], value), ofImage}}
		}
	}
	path = slices.Clip(path)
	for _, key := range slices.Sorted(maps.Keys(mapping)) {
		all = append(all, findSettingLists(append(path, key), mapping[key])...)
	}
	for i, item := range list {
		all = append(all, findSettingLists(append(path, strconv.Itoa(i)), item)...)
	}
	return all
}

func isBesideEtcd(path []string) bool {
	return slices.Contains(path, "etcd") && otherProgramKey.MatchString(path[len(path)-1])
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

// cluster returns the path of the key etcd above the list.
func (l settingList) cluster() string {
	return strings.Join(l.path[:slices.Index(l.path, "etcd")+1], ".")
}

// readSettingLists returns a start for each cluster that has lists in the document.
func (r *reader) readSettingLists(document map[string]any) (starts []start) {
	lists := findSettingLists(nil, document)
	var clusters, read []string
	for _, l := range lists {
		clusters, read = append(clusters, l.cluster()), append(read, strings.Join(l.path, "."))
	}
	for _, cluster := range distinct(clusters) {
		var env variables
		var arguments []word
		var image string
		for _, l := range lists {
			switch {
			case l.cluster() != cluster:
			case l.kind == ofVariables:
				env = r.readEnv(env, l.value)
			case l.kind == ofFlags:
				arguments = append(arguments, r.locate(items(l.value)...)...)
			default:
				image = scalar(l.value)
			}
		}
		s := r.impliedStart(env, r.readArguments(expandInPod(env, arguments), true))
		s.image = image
		s.name = cluster
		s.place = place{file: cluster}
		starts = append(starts, s)
	}
	if len(read) > 0 {
		r.config.Notes = append(r.config.Notes, "read "+strings.Join(read, ", ")+"; "+
			"the settings that your chart or distribution adds are in etcd's pod or command line")
	}
	return starts
}
