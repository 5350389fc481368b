package server

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAHostGetsTheDefaultPeerPort(t *testing.T) {
	for given, want := range map[string]string{ // "" is an error
		"m1": "m1:2380", "127.0.0.1": "127.0.0.1:2380", "::1": "[::1]:2380", "[::1]": "[::1]:2380",
		"m1:1": "m1:1", "[::1]:1": "[::1]:1", "": "", "5001": "", "m1:": "", "a/b": "", "http://m1:2380": "",
	} {
		got, err := peerAddresses([]string{given})
		assert.Equal(t, want, strings.Join(got, ","), "%q", given)
		assert.Equal(t, want == "", err != nil, "%q", given)
	}
}
