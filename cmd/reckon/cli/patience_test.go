package cli

import (
	"bufio"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

// A long computation says what it is doing while it goes on; a short one says nothing.
func TestAnnounce(t *testing.T) {
	r, w := io.Pipe()
	done := Announce(w, 0, "planning 100000 cells")
	line, err := bufio.NewReader(r).ReadString('\n') // comes although done has not been called
	assert.NoError(t, err)
	assert.Equal(t, "planning 100000 cells\n", line)
	done()
	var out strings.Builder
	Announce(&out, time.Hour, "never")()
	if out.Len() > 0 {
		t.Errorf("printed %q after its end", out.String())
	}
}
