package compose

import (
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// withLine adds the file and the line to a message of the parser that names a setting, such as services.web.mem_limit.
// If several files have the setting, the last one counts, because it overrides the others.
func withLine(message string, files []string, contents [][]byte) string {
	dotted := strings.NewReplacer("[", ".", "]", "").Replace(message) // some messages have services[web]
	where := ""
	longest := 0
	for i, content := range slices.Backward(contents) {
		var document yaml.Node
		if yaml.Unmarshal(content, &document) != nil || len(document.Content) == 0 {
			continue // the message of a syntax error has its line
		}
		if path, line := namedKey(document.Content[0], "", dotted); strings.Contains(path, ".") && len(path) > longest {
			where = fmt.Sprintf(" (line %d of %s)", line, files[i])
			longest = len(path)
		}
	}
	return message + where
}

// namedKey returns the longest path below the node that the message has, and the line of its last key.
func namedKey(node *yaml.Node, prefix, message string) (path string, line int) {
	for i := 0; node.Kind == yaml.MappingNode && i < len(node.Content); i += 2 {
		key := node.Content[i]
		found := prefix + key.Value
		at := key.Line
		if !strings.Contains(message, found) {
			continue
		}
		if below, belowAt := namedKey(node.Content[i+1], found+".", message); below != "" {
			found = below
			at = belowAt
		}
		if len(found) > len(path) {
			path = found
			line = at
		}
	}
	return path, line
}
