package testenv

import "testing"

// A skipRecorder notes a skip, and lets the test go on.
type skipRecorder struct {
	testing.TB
	isSkipped bool
}

func (r *skipRecorder) Skipf(string, ...any) { r.isSkipped = true }

func TestOneVariableSwitchesExhaustiveTestsOn(t *testing.T) {
	for value, want := range map[string]bool{"": false, "0": false, "1": true} {
		t.Setenv(exhaustiveVariable, value)
		test := &skipRecorder{TB: t}
		NeedExhaustive(test, "some-target")
		if got := !test.isSkipped; got != want {
			t.Errorf("%s=%s: the test runs: got %t, want %t", exhaustiveVariable, value, got, want)
		}
		if got := Scaled(false, true); got != want {
			t.Errorf("%s=%s: Scaled(false, true): got %t, want %t", exhaustiveVariable, value, got, want)
		}
	}
}
