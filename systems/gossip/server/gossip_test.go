package server

import (
	"strings"
	"testing"
)

func TestAHostGetsTheDefaultPeerPort(t *testing.T) {
	for given, want := range map[string]string{ // "" is an error
		"m1": "m1:2380", "127.0.0.1": "127.0.0.1:2380", "::1": "[::1]:2380", "[::1]": "[::1]:2380",
		"m1:1": "m1:1", "[::1]:1": "[::1]:1", "": "", "5001": "", "m1:": "", "a/b": "", "http://m1:2380": "",
	} {
		if got, err := peerAddresses([]string{given}); strings.Join(got, ",") != want || (err != nil) != (want == "") {
			t.Errorf("%q: got %q, %v; want %q", given, got, err, want)
		}
	}
}
