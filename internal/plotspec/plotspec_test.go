package plotspec

import "testing"

// Whatever a flag accepts is within its stated limits, and reads back from its own text.
func FuzzFlags(f *testing.F) {
	for _, seed := range []string{"0:500", "5:1", "0:Inf", "84mm", "7in", "1e9in", "p50,p99", "cdf", "p50,", ""} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		var limits, again Limits
		if limits.Set(text) == nil && (!limits.Given() || again.Set(limits.String()) != nil || again != limits) {
			t.Errorf("limits %q: %v, then %v", text, limits, again)
		}
		var w Width
		if w.Set(text) == nil && !(w >= 144 && w <= 1440) {
			t.Errorf("width %q: %v", text, w)
		}
		var p Panels
		if p.Set(text) == nil && (len(p) != 1 || (p[0].Kind == Measures) != (len(p[0].Measures) > 0)) {
			t.Errorf("panel %q: %v", text, p)
		}
	})
}
