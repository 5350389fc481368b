package testenv

import "testing"

func TestOnlyCIFails(t *testing.T) {
	for _, c := range []struct{ ci, without, want string }{
		{"", "", "skipped"}, {"true", "", "failed"}, {"true", "a disk", "skipped"}, {"true", "a browser", "failed"},
	} {
		t.Setenv("CI", c.ci)
		t.Setenv("RECKON_TEST_WITHOUT", c.without)
		said := &verdict{TB: t}
		Skip(said, "a disk that fails")
		if said.is != c.want {
			t.Errorf("CI=%s without %q: %s, want %s", c.ci, c.without, said.is, c.want)
		}
	}
}

// A verdict is a test that goes on after its end.
type verdict struct {
	testing.TB
	is string
}

func (v *verdict) Fatal(...any) { v.is = "failed" }
func (v *verdict) Skip(...any) {
	if v.is == "" {
		v.is = "skipped"
	}
}
