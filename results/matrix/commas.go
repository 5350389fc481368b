package matrix

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"
)

// commaWarnings says how each list below n was read that has commas both with and without a space. The writer of
// [100, 2,500] may have meant two values.
func commaWarnings(file string, n *yaml.Node) (all []string) {
	var values []string
	var isTight []bool
	for i, item := range n.Content {
		all = append(all, commaWarnings(file, item)...)
		if n.Kind != yaml.SequenceNode || item.Kind != yaml.ScalarNode {
			continue
		}
		values = append(values, item.Value)
		if i+1 < len(n.Content) && item.Style == 0 && item.Anchor == "" { // the text of such an item is its value
			next, comma := n.Content[i+1], item.Column+utf8.RuneCountInString(item.Value)
			isTight = append(isTight, next.Line == item.Line && next.Column == comma+1)
		}
	}
	if slices.Contains(isTight, true) && slices.Contains(isTight, false) {
		all = append(all, fmt.Sprintf("%s:%d: warning: every comma separates two values, so the list was read as [%s]",
			file, n.Line, strings.Join(values, ", ")))
	}
	return all
}
