package yamlerr

import (
	"fmt"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

func TestOnlyRefusedFilesAreRespaced(t *testing.T) {
	parse := func(text []byte) (v map[string][]string, err error) {
		err = yaml.Unmarshal(text, &v)
		return v, err
	}
	for text, want := range map[string]string{ // _ is a no-break space
		"a:\n__-_x\n__-_y\n":       "map[a:[x y]]",
		"a:\r\n_ - x_\r\n":         "map[a:[x]]",
		"a:_[_x,_y_]__#_comment\n": "map[a:[x y]]",
		"a:_[x_y, 'x,_y']\n":       "map[a:[x_y x,_y]]",
		"a:\n_-_2_KiB\n_-_'x_<_1'": "map[a:[2 KiB x < 1]]",
		"a:_[\nx_y]\n":             "map[a:[x_y]]",
		"a: [x,_y]\n":              "map[a:[x _y]]",
	} {
		for _, space := range NoBreakSpaces {
			pasted := strings.NewReplacer("_", string(space))
			got, err := ReadPasted("file", []byte(pasted.Replace(text)), parse)
			if err != nil || fmt.Sprint(got) != pasted.Replace(want) {
				t.Errorf("%q with %U: got %q, %v; want %s", text, space, got, err, want)
			}
		}
	}
}

func FuzzRespace(f *testing.F) {
	f.Add("a:\u00a0['x,\u00a0y',\u202fz]\n\u2007- b")
	f.Fuzz(func(t *testing.T, text string) {
		text = "# \u00e9\n" + strings.ToValidUTF8(text, "") // which settles its encoding
		got, changed := Respace([]byte(text))
		if changed && noBreakSpace.ReplaceAllString(string(got), " ") != noBreakSpace.ReplaceAllString(text, " ") {
			t.Errorf("%q: got %q, want only its no-break spaces changed", text, got)
		}
	})
}
