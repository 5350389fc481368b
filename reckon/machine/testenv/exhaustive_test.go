package testenv

import "testing"

func TestOneVariableSwitchesExhaustiveTestsOn(t *testing.T) {
	for value, want := range map[string]bool{"": false, "0": false, "1": true} {
		t.Setenv(exhaustiveVariable, value)
		ran := false
		t.Run(value, func(t *testing.T) {
			NeedExhaustive(t, "some-target")
			ran = true
		})
		if ran != want {
			t.Errorf("%s=%s: the test ran: got %t, want %t", exhaustiveVariable, value, ran, want)
		}
		if got := Scaled(false, true); got != want {
			t.Errorf("%s=%s: Scaled(false, true): got %t, want %t", exhaustiveVariable, value, got, want)
		}
	}
}
