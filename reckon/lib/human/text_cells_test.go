package human

import "testing"

func TestNoCellIsAFormula(t *testing.T) {
	for given, want := range map[string]string{
		"": "", "a=b": "a=b", "-0.5": "-0.5", "+1e3": "+1e3",
		"=1+1": "'=1+1", "+A1": "'+A1", "-A1": "'-A1", "@SUM(A1)": "'@SUM(A1)", "\t=1": "'\t=1", "＝1": "'＝1", "-": "'-",
	} {
		if got := Cell(given); got != want {
			t.Errorf("%q: got %q, want %q", given, got, want)
		}
	}
}
