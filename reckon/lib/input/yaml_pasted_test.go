package input

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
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
			if assert.Error(t, err, "%q with %U: want an error with such a space on line %d", text, space, wantLine) {
				assert.Equal(t, wantLine > 0, strings.Contains(err.Error(), want),
					"%q with %U: want an error with such a space on line %d", text, space, wantLine)
			}
		}
	}
	got, err := ReadYAML([]byte("a: [x\u00a0y]"), parse)
	if assert.NoError(t, err, "a valid file: want its text as it is") {
		assert.Equal(t, "x\u00a0y", got["a"][0], "a valid file: want its text as it is")
	}
}
