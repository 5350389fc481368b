package config

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
)

// readManifest adds the members that a Kubernetes object runs. Within a pod, the name etcd wins over an image of that
// name, which a sidecar may have too.
func (r *reader) readManifest(object any, name string) {
	if list, ok := object.([]any); ok {
		for _, item := range list {
			r.readManifest(item, name)
		}
		return
	}
	if kind := child(object, "kind"); object == nil || kind == "Job" || kind == "CronJob" {
		return
	}
	name = cmp.Or(scalar(child(object, "metadata", "name")), name)
	containers, _ := child(object, "containers").([]any)
	hasNamed := slices.ContainsFunc(containers, func(c any) bool { return child(c, "name") == "etcd" })
	for _, c := range containers {
		image := scalar(child(c, "image"))
		isNamed := child(c, "name") == "etcd"
		member := cmp.Or(name, scalar(child(c, "name")))
		command := r.locate(slices.Concat(items(child(c, "command")), items(child(c, "args")))...)
		if (isNamed && r.isMember("etcd", "", command)) || (!hasNamed && r.isMember("", image, command)) {
			r.readContainer(member, image, c, command)
		} else if len(containers) == 1 && r.hasEtcdSettings(items(child(c, "env")), command) {
			r.lonely = append(r.lonely, lonelyContainer{name: member, value: c, command: command})
		}
	}
	members := len(r.config.Members)
	lonely := len(r.lonely)
	for _, key := range []string{"items", "spec", "template"} {
		r.readManifest(child(object, key), name)
	}
	if child(object, "kind") != "StatefulSet" {
		return
	}
	if len(r.config.Members) > members {
		r.addReplicas(child(object, "spec", "replicas"))
	}
	for i := lonely; i < len(r.lonely); i++ {
		r.lonely[i].replicas = child(object, "spec", "replicas")
	}
}

// A lonelyContainer is the only one of its pod. It has etcd's settings, but not its name, image or command.
type lonelyContainer struct {
	name            string
	value, replicas any
	command         []word
}

// hasEtcdSettings reports whether the variables or the command of a container tell of a member.
func (r *reader) hasEtcdSettings(env []string, command []word) bool {
	return r.hasDistinctSetting(slices.Concat(env, texts(command))) && !otherCommand.MatchString(" "+joinWords(command))
}

// addLonelyContainers adds those as the members of a file that has no others.
func (r *reader) addLonelyContainers() {
	for _, c := range r.lonely {
		r.readContainer(c.name, versionedImage(scalar(child(c.value, "image"))), c.value, c.command)
		r.addReplicas(c.replicas)
		r.noteOnlyContainer(r.config.Members[len(r.config.Members)-1])
	}
}

// versionedImage returns the image if its tag may be a version of etcd, and otherwise "".
func versionedImage(image string) string {
	if strings.Contains(path.Base(image), "etcd") {
		return image
	}
	return ""
}

func (r *reader) noteOnlyContainer(m Member) {
	var read []string
	for _, s := range m.Settings {
		read = append(read, s.Name+" on "+s.Place())
	}
	r.config.Notes = append(r.config.Notes, "took the only container for etcd, and read "+strings.Join(read, ", "))
}

func (r *reader) readContainer(name, image string, container any, command []word) {
	if len(items(child(container, "envFrom"))) > 0 {
		r.fail(r.locate("envFrom")[0].place, "envFrom may hold settings of etcd; write its variables under env instead")
	}
	env := r.readEnv(nil, child(container, "env"))
	r.addContainer(name, image, env, expandInPod(env, command))
}

func expandInPod(env variables, words []word) []word {
	for i, w := range words {
		words[i].text = env.expand(podReference, w.text)
	}
	return words
}

// readEnv returns env with the variables of a mapping or a list.
func (r *reader) readEnv(env variables, value any) variables {
	list, _ := value.([]any)
	for i, w := range r.locate(items(value)...) {
		name, text, _ := strings.Cut(w.text, "=")
		text = env.expand(podReference, text)
		if list != nil && child(list[i], "valueFrom") != nil {
			text = "${" + name + "}"
			problem := fmt.Sprintf("%s on %v comes from %s", name, w.place, describeSource(child(list[i], "valueFrom")))
			r.open[name] = Setting{Name: name, Values: []string{text}, Problem: problem, place: w.place}
		}
		env = append(env, variable{name, word{text, w.place}})
	}
	return env
}

func describeSource(valueFrom any) string {
	kind := "ConfigMap"
	ref := child(valueFrom, "configMapKeyRef")
	if ref == nil {
		kind = "Secret"
		ref = child(valueFrom, "secretKeyRef")
	}
	if ref == nil {
		return "the running pod"
	}
	return fmt.Sprintf("the key %q of the %s %q", scalar(child(ref, "key")), kind, scalar(child(ref, "name")))
}
