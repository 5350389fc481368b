package kibishii

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestFormatsOfTheFleetFile(t *testing.T) {
	const written = `{"format":1,"nodes":["c"]}` + "\n"
	for _, c := range []struct {
		file, read string
		replaced   bool
	}{
		{`{"nodes":["a","b"]}`, "[a b]", true},
		{`{"format":1,"nodes":["a"]}`, "[a]", true},
		{`{"nod`, "want {", true},
		{`{"format":2,"nodes":["a"]}`, "format 2, and this reckon reads format 1", false},
		{`{"nodes":{},"format":2}`, "format 2, and this reckon reads format 1", false},
	} {
		tree := grown(t)
		tree.write(FleetFile, []byte(c.file))
		if got := fmt.Sprint(ReadFleet(tree.root)); !strings.Contains(got, c.read) {
			t.Errorf("%s is read as %s, want %s", c.file, got, c.read)
		}
		want := c.file
		if c.replaced {
			want = written
		}
		err := WriteFleet(tree.root, []string{"c"})
		got := string(tree.read(FleetFile))
		assert.Equal(t, want, got, "%s became %s", c.file, got)
		assert.Equal(t, c.replaced, err == nil, "%s became %s", c.file, got)
	}
}
