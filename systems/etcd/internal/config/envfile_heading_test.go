package config

import "testing"

func TestHeadingInAnEnvironmentFileIsIgnored(t *testing.T) {
	var r reader
	got := r.parseEnvFile(word{"=== Tuning ===\nA=1\n", place{"etcd.env", 1}}, variables{}.lookup, true)
	if r.err != nil || len(got) != 1 || got[0].name != "A" || got[0].place.line != 2 {
		t.Errorf("got %+v and %v, want A on line 2", got, r.err)
	}
}
