package plotspec

import (
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
)

// Whatever a flag accepts is within its stated limits, and reads back from its own text.
func FuzzFlags(f *testing.F) {
	for _, seed := range []string{
		"0:500", "5:1", "0:Inf", "84mm", "7in", "1e9in", "p50,p99", "cdf", "p50,", "", "2", "f,t", "a!=b", "!=",
	} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		var limits, again Limits
		if limits.Set(text) == nil {
			assert.True(t, limits.Given(), "limits %q: %v, then %v", text, limits, again)
			assert.NoError(t, again.Set(limits.String()), "limits %q", text)
			assert.Equal(t, limits, again, "limits %q", text)
		}
		var w Width
		if w.Set(text) == nil && !(w >= 144 && w <= 1440) {
			t.Errorf("width %q: %v", text, w)
		}
		var where, whereAgain Where
		if where.Set(text) == nil {
			assert.Len(t, where, 1, "where %q", text)
			assert.NoError(t, whereAgain.Set("--"+where.String()), "where %q", text)
		}
		var y YAxes
		if y.setLog(text) == nil && strings.Count(text, ",") == 0 && slices.Contains(y.log[1:], true) && y.log[0] {
			t.Errorf("log-y %q: got %v, want one panel", text, y.log)
		}
		var p Panels
		if p.Set(text) == nil {
			if assert.Len(t, p, 1, "panel %q", text) {
				assert.Equal(t, len(p[0].Measures) > 0, p[0].Kind == Measures, "panel %q", text)
			}
		}
	})
}

func TestYFlagsGoToThePanelsInOrder(t *testing.T) {
	const two = "--panel=p50 --panel=p99 "
	for args, want := range map[string]string{
		two + "--y-label=Median --y-label=Tail":      "Median|Tail",
		two + "--y-label=Median":                     "Median|",
		two + "--y-label= --y-label=Tail":            "|Tail",
		two + "--y-limits= --y-limits=1:9":           "|1:9",
		"--panel=p50 --y-label=A --y-label=B":        "B",
		"--panel=p50 --y-limits=0:1 --y-limits=0:2":  "0:2",
		two + "--log-y":                              "log|",
		two + "--log-y=true":                         "log|",
		two + "--log-y=1":                            "log|",
		two + "--log-y=0":                            "|",
		two + "--log-y --log-y=false":                "|",
		two + "--log-y=F --log-y=T":                  "log|",
		two + "--log-y=2":                            "|log",
		two + "--log-y --log-y=2":                    "log|log",
		two + "--log-y=1,2":                          "log|log",
		two + "--log-y=false,true":                   "|log",
		two + "--log-y=0,1":                          "refused",
		two + "--log-y=3":                            "refused",
		two + "--log-y=2 --y-limits=0:1":             "0:1|log",
		two + "--log-y=2 --y-limits= --y-limits=0:1": "refused",
		two + "--y-label=A --y-label=B --y-label=C":  "A|B|warning",
		"--panel=p50 --panel=verification --log-y=2": "refused",
		"--panel=cdf --log-y":                        "log",
		"--panel=traffic --log-y":                    "refused",
		"--panel=verification --panel=p50 --log-y=2": "|log",
	} {
		var s Spec
		fs := pflag.NewFlagSet("", pflag.ContinueOnError)
		s.Bind(fs)
		got := []string{"refused"}
		if fs.Parse(strings.Fields(args)) == nil && s.Check() == nil {
			got = make([]string, len(s.Panels))
			for i := range got {
				y := s.Y.Of(i, len(got))
				if got[i] = y.Label + y.Limits.String(); y.Log {
					got[i] += "log"
				}
			}
			if len(s.Warnings()) > 0 {
				got = append(got, "warning")
			}
		}
		if strings.Join(got, "|") != want {
			t.Errorf("%s: got %q, want %q", args, got, want)
		}
	}
}

func TestFiguresOfSingleMeasuresGetTheirLabels(t *testing.T) {
	for _, c := range []struct {
		labels []string
		panels int
		want   string // of the second of two measures
	}{{[]string{"a"}, 0, "a"}, {[]string{"a", "b"}, 0, "b"}, {[]string{"a", "b"}, 2, "a"}, {nil, 0, ""}} {
		if got := (YAxes{labels: c.labels}).ForMeasure(1, 2, c.panels).Of(0, 1).Label; got != c.want {
			t.Errorf("%q beside %d panels: got %q, want %q", c.labels, c.panels, got, c.want)
		}
	}
}
