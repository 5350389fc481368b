package gobuild

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAReleaseHasTheDefaultsOfItsOwnGo(t *testing.T) {
	for _, tc := range []struct{ directives, godebug, tags string }{
		{"", "default=go1.20", "http2legacy"},
		{"go 1.16", "default=go1.20", "http2legacy"},
		{"go 1.23.0\ntoolchain go1.23.7", "default=go1.23", "http2legacy"},
		{"go 1.26.0\ngodebug default=go1.25\ngodebug tlsmlkem=0", "default=go1.26 default=go1.25 tlsmlkem=0", "http2legacy"},
		{"go 1.27.0", "default=go1.27", ""},
	} {
		godebug, tags, err := releaseDefaults([]byte("module example.org/store\n" + tc.directives + "\n"))
		got := strings.Join(godebug, " ")
		assert.NoError(t, err, "%q", tc.directives)
		assert.Equal(t, tc.godebug, got, "%q", tc.directives)
		assert.Equal(t, tc.tags, tags, "%q", tc.directives)
	}
}
