package link_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/link"
)

func TestRecorded(t *testing.T) {
	for _, tc := range []struct {
		name, value, missing string
		given                bool
		want                 string
		wantDefault          bool
	}{
		{name: "before the flag existed", want: "bbr", wantDefault: true},
		{name: "the default", value: "cubic", want: "cubic", wantDefault: true},
		{name: "the default, but given", value: "cubic", given: true, want: "cubic"},
		{name: "another", value: "reno", given: true, want: "reno"},
		{name: "the machine's", value: "host", given: true, want: "bbr", wantDefault: true},
		{name: "a kernel without the default", value: "cubic", missing: "cubic", want: "bbr", wantDefault: true},
	} {
		var given []string
		if tc.given {
			given = []string{link.CongestionFlag}
		}
		got, isDefault := link.RecordedCongestion(map[string][]string{link.CongestionFlag: strings.Fields(tc.value)}, given,
			map[string]string{link.CongestionMachineKey: "bbr", link.CongestionMissingKey: tc.missing})
		assert.Equal(t, tc.want, got, tc.name)
		assert.Equal(t, tc.wantDefault, isDefault, tc.name)
	}
}

func TestCongestionValidate(t *testing.T) {
	for name, want := range map[string]bool{
		"cubic": true, "host": true, "bpf_dctcp": true, "bbr2": true,
		"": false, "CUBIC": false, "cubic reno": false, "cubic\n": false, "sixteen_letters_": false,
	} {
		if got := link.ValidateCongestion(name) == nil; got != want {
			t.Errorf("%q: got valid %v, want %v", name, got, want)
		}
	}
}
