package data

import (
	"encoding/xml"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/workloads/data/damage"
)

// The map's cells cover all of the file, each in the colour of what is most in it.
func TestMapCoversTheFile(t *testing.T) {
	const length = mapRows * mapColumns * 1000
	origin := func(path string) damage.Origin { return damage.Origin{Path: path, Last: 2} }
	all := []damage.Found{
		{Off: 0, Len: length / 4, Kind: damage.Zeros},
		{Off: length / 4, Len: length / 4, Kind: damage.Generated, Origin: origin("a<b>&c")},
		{Off: length / 2, Len: length / 4, Kind: damage.Unknown},
		{Off: 3 * length / 4, Len: length / 4, Kind: damage.Generated, Origin: origin("other")},
	}
	to := filepath.Join(t.TempDir(), "map.svg")
	require.NoError(t, drawMap(to, "file", length, all, []string{"."}))
	f, err := os.Open(to)
	require.NoError(t, err)
	defer f.Close()
	area := map[string]int{}
	text := ""
	for d := xml.NewDecoder(f); ; {
		token, err := d.Token()
		if errors.Is(err, io.EOF) {
			break
		}
		require.NoError(t, err)
		switch x := token.(type) {
		case xml.CharData:
			text += string(x) + "\n"
		case xml.StartElement:
			a := map[string]string{}
			for _, attr := range x.Attr {
				a[attr.Name.Local] = attr.Value
			}
			if width, err := strconv.Atoi(a["width"]); err == nil && x.Name.Local == "rect" && a["height"] == strconv.Itoa(cellSize) {
				area[a["fill"]] += width / cellSize
			}
		}
	}
	quarter := mapRows * mapColumns / 4
	for color, want := range map[string]int{"#dddddd": quarter, "#222222": quarter, colors[0]: quarter, colors[1]: quarter} {
		if area[color] != want {
			t.Errorf("%s has %d cells, want %d: %v", color, area[color], want, area)
		}
	}
	assert.Contains(t, text, "a<b>&c, generation 2", "no key to the colours")
	assert.Contains(t, text, "no known origin", "no key to the colours")
}
