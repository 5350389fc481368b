package conditions

import (
	"cmp"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/reckon-bench/reckon/reckon/plan"
)

// RecordInputs adds those of the names that are regular files to the origin, and returns their keys. A file keeps the key
// that it has, even if its path is spelled differently now. The hash of a file that was ever called secret is withheld.
func RecordInputs(o *plan.Origin, public, secret []string) (keys []string) {
	published := InputSums{}
	hidden := plan.PrivateSums{} // copies, because plans share their origin
	maps.Copy(published, o.Inputs)
	maps.Copy(hidden, o.Withheld)
	keyOf := keysByPath(*o)
	seen := map[string]bool{}
	for i, name := range slices.Concat(secret, public) {
		path := absolute(name)
		if info, err := os.Stat(name); err != nil || !info.Mode().IsRegular() || seen[path] {
			continue
		}
		seen[path] = true
		key := keyOf[path]
		if key == "" {
			key = relativeToProject(o, name)
		}
		_, wasHidden := hidden[key]
		if sum := sumOf(name); i < len(secret) || wasHidden || sum == "" {
			hidden[key] = sum
			delete(published, key)
		} else {
			published[key] = sum
		}
		keys = append(keys, key)
	}
	o.Files = maps.Clone(o.Files)
	for flag, file := range o.Files {
		if _, isHidden := hidden[file.Name]; isHidden {
			o.Files[flag] = plan.InputFile{Name: file.Name}
		}
	}
	if len(published)+len(hidden) > 0 { // plan.json omits a zero origin
		o.Inputs = published
		o.Withheld = hidden
	}
	return keys
}

// keysByPath returns the names that the origin has for its files, by their absolute paths.
func keysByPath(o plan.Origin) map[string]string {
	keys := map[string]string{}
	for name := range sumsOf(o) {
		keys[absolute(name)] = name
	}
	for _, file := range o.Files { // a large one has no sum
		keys[absolute(file.Name)] = file.Name
	}
	return keys
}

// sumsOf returns all files of the origin.
func sumsOf(o plan.Origin) InputSums {
	sums := InputSums{}
	maps.Copy(sums, o.Inputs)
	maps.Copy(sums, o.Withheld)
	for _, file := range o.Files {
		if file.SHA256 != "" {
			sums[file.Name] = file.SHA256
		}
	}
	return sums
}

// relativeToProject makes an absolute path below the working directory relative, so that the project may move.
func relativeToProject(o *plan.Origin, name string) string {
	project := absolute(".")
	relative, err := filepath.Rel(project, name)
	if err != nil || !filepath.IsLocal(relative) {
		return name
	}
	o.Directory = project
	return relative
}

// JoinInputs returns the origin with the inputs that only the other has. So an input keeps its first hash.
func JoinInputs(o, other plan.Origin) plan.Origin {
	published := InputSums{}
	hidden := plan.PrivateSums{}
	for _, from := range []plan.Origin{other, o} {
		maps.Copy(published, from.Inputs)
		for name, sum := range from.Withheld {
			hidden[name] = cmp.Or(sum, hidden[name])
		}
	}
	for name := range hidden {
		hidden[name] = cmp.Or(o.Inputs[name], hidden[name])
		delete(published, name)
	}
	o.Inputs = published
	o.Withheld = hidden
	o.Directory = cmp.Or(o.Directory, other.Directory)
	return o
}
