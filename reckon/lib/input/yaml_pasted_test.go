package input

import (
	"fmt"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

func TestARefusalNamesTheFirstNoBreakSpace(t *testing.T) {
	parse := func(text []byte) (v map[string][]string, err error) {
		err = yaml.Unmarshal(text, &v)
		return v, err
	}
	for text, wantLine := range map[string]int{ // _ is a no-break space
		"a:\n__-_x\n__-_y\n":     2,
		"# a_b\na:\r\n_ - x\r\n": 3,
		"a:_[x, y]\n":            1,
		"a: x # y_z\n":           0,
	} {
		for _, space := range noBreakSpaces {
			_, err := ReadYAML([]byte(strings.ReplaceAll(text, "_", string(space))), parse)
			want := fmt.Sprintf("line %d: a no-break space, %U,", wantLine, space)
			if err == nil || strings.Contains(err.Error(), want) != (wantLine > 0) {
				t.Errorf("%q with %U: got %v, want an error with such a space on line %d", text, space, err, wantLine)
			}
		}
	}
	if got, err := ReadYAML([]byte("a: [x\u00a0y]"), parse); err != nil || got["a"][0] != "x\u00a0y" {
		t.Errorf("a valid file: got %q, %v, want its text as it is", got, err)
	}
}
