package matrix

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"
)

// checkCommas refuses a list below n that has commas both with and without a space. The writer of [100, 2,500] may have
// meant two values.
func checkCommas(file string, n *yaml.Node) error {
	var values []string
	var isTight []bool
	for i, item := range n.Content {
		if err := checkCommas(file, item); err != nil {
			return err
		}
		if n.Kind != yaml.SequenceNode || item.Kind != yaml.ScalarNode {
			continue
		}
		values = append(values, item.Value)
		if i+1 < len(n.Content) && item.Style == 0 && item.Anchor == "" { // the text of such an item is its value
			next := n.Content[i+1]
			comma := item.Column + utf8.RuneCountInString(item.Value)
			isTight = append(isTight, next.Line == item.Line && next.Column == comma+1)
		}
	}
	if slices.Contains(isTight, true) && slices.Contains(isTight, false) {
		return fmt.Errorf("%s:%d: only some commas of the list have a space after them; write [%s] for %d values, "+
			"or put quotes around a value that has a comma", file, n.Line, strings.Join(values, ", "), len(values))
	}
	return nil
}
