package config

import (
	"errors"
	"flag"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/plan"
)

// FromServices is Parse for the etcd services of a Compose project that has been loaded.
func FromServices(all []plan.StoreService, known *flag.FlagSet, around Environment) (Config, error) {
	r := newReader(known, around)
	r.sourcesAreOptional = true
	for _, s := range all {
		in := func(texts []string) (words []word) {
			for _, text := range texts {
				words = append(words, word{text, place{file: "service " + s.Name}})
			}
			return words
		}
		r.addService(s.Name, s.Image, variables{}.with(in(s.Env)...), in(s.Command))
	}
	return r.result()
}

func (r *reader) addService(name, image string, env variables, command []word) {
	r.config.Interpolated = true
	r.searched += joinWords(command) + "\n" // other services have settings of their own
	for _, v := range env {
		r.searched += v.name + "=" + v.text + "\n"
	}
	r.addContainer(name, image, env, command)
}

// addContainer adds the member that a container runs.
func (r *reader) addContainer(name, image string, env variables, command []word) {
	starts := r.readProcess(env, command)
	starts[0].image = image
	r.addMember(name, starts)
}

// A composeFile reads the services of a Compose file.
type composeFile struct {
	*reader
	host variables // those that Compose interpolates: of .env and of the environment
}

// readCompose adds the services that are members of etcd, in order of name.
func (r *reader) readCompose(services map[string]any) {
	f := composeFile{reader: r, host: r.readEnvFile(word{text: ".env"}, envReading{isOptional: true})}
	r.searched = ""
	r.config.Absent = nil
	for _, v := range r.around.Environ {
		name, value, _ := strings.Cut(v, "=")
		f.host = append(f.host, variable{name, word{text: value}})
	}
	for _, name := range slices.Sorted(maps.Keys(services)) {
		service, _ := services[name].(map[string]any)
		image := f.interpolate(scalar(service["image"]))
		command := f.command(service)
		isMember := r.isMember(name, image, command)
		if !isMember && (len(services) > 1 || !r.hasEtcdSettings(f.environment(service).words(), command)) {
			continue
		}
		if service["extends"] != nil {
			r.fail(r.locate("extends")[0].place, "%s extends a service; give the output of docker compose config", name)
		}
		if isMember {
			r.addService(name, image, f.environment(service), command)
		} else {
			r.addService(name, versionedImage(image), f.environment(service), command)
			r.noteOnlyContainer(r.config.Members[0])
		}
	}
	if len(r.config.Members) == 0 && r.err == nil {
		r.err = errors.New("none of its services runs etcd; give the file that has it, or the output of " +
			"docker compose config")
	}
}

// isMember reports whether a container runs a member. Its name counts only if it has no image.
func (r *reader) isMember(name, image string, command []word) bool {
	hasEtcdName := strings.TrimRight(name, "-_0123456789") == "etcd"
	switch {
	case !hasEtcdName && !etcdProgram.MatchString(image) && hasEtcdAsValue(command):
		return false
	case r.trial().startsEtcd(command):
		return true
	case otherCommand.MatchString(" " + joinWords(command)):
		return false
	case image == "":
		return hasEtcdName
	}
	return etcdProgram.MatchString(image)
}

// startsEtcd reports whether a command starts etcd.
func (r *reader) startsEtcd(command []word) bool {
	return slices.ContainsFunc(r.readCommand(nil, command), func(s start) bool { return !s.isImplied })
}

var longOption = regexp.MustCompile(`^--?[a-z][a-z.-]+$`)

// hasEtcdAsValue reports whether a command first names etcd as the value of an option, as in "confd -backend etcd".
func hasEtcdAsValue(command []word) bool {
	at := slices.IndexFunc(command, func(w word) bool { return etcdProgram.MatchString(w.text) })
	return at > 1 && command[at].text == "etcd" && longOption.MatchString(command[at-1].text)
}

// composeReference matches $$, $NAME, ${NAME} and ${NAME:-default}.
var composeReference = regexp.MustCompile(`\$(?:\$|(\w+)|\{(\w+)(?:(:?)([-?])([^{}]*))?\})`)

// interpolate replaces variables as Compose does. Undefined variables stay.
func (f composeFile) interpolate(text string) string {
	return composeReference.ReplaceAllStringFunc(text, func(ref string) string {
		m := composeReference.FindStringSubmatch(ref)
		value, ok := f.host.lookup(m[1] + m[2])
		switch isUnset := !ok || (value == "" && m[3] == ":"); {
		case ref == "$$":
			return "$"
		case isUnset && m[4] == "-":
			return m[5]
		case !ok:
			return ref
		}
		return value
	})
}

// words returns the items of a list, or a single value, interpolated.
func (f composeFile) words(value any) []word {
	all := f.locate(items(value)...)
	for i, w := range all {
		all[i].text = f.interpolate(w.text)
	}
	return all
}

// command returns the service's entry point and command.
func (f composeFile) command(service map[string]any) (command []word) {
	for _, key := range []string{"entrypoint", "command"} {
		words := f.words(service[key])
		if _, isLine := service[key].(string); isLine {
			words = f.splitArguments(words[0])
		}
		command = append(command, words...)
	}
	return command
}

// environment returns the service's variables.
func (f composeFile) environment(service map[string]any) (all variables) {
	files, _ := service["env_file"].([]any)
	if path, ok := service["env_file"].(string); ok {
		files = []any{path}
	}
	for _, file := range files {
		path, isPath := file.(string)
		if !isPath {
			path = scalar(child(file, "path"))
		}
		how := envReading{isOptional: scalar(child(file, "required")) == "false", outer: f.host}
		all = append(all, f.readEnvFile(f.words(path)[0], how)...)
	}
	for _, w := range f.words(service["environment"]) {
		if value, ok := f.host.lookup(w.text); ok { // it is passed through
			w.text += "=" + value
		}
		all = all.with(w)
	}
	return all
}
