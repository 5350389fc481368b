package plotspec

import (
	"fmt"
	"strings"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/results/show/canvas"
)

// A Look holds the font of figures and the labels of their series.
type Look struct {
	canvas.Type
	labels []string
}

// Bind declares the flags for the text of figures.
func (l *Look) Bind(fs *pflag.FlagSet) {
	fs.StringVar(&l.Font, "font", canvas.UsualType.Font, "of figures: sans, serif, mono, or a .ttf or .otf file")
	fs.Float64Var(&l.Size, "font-size", canvas.UsualType.Size, "of figures, in points at their final width, from 8 to 14")
}

// BindLabels declares --label, which names a series. of is the help text, and says what can be labelled.
func (l *Look) BindLabels(fs *pflag.FlagSet, of string) {
	fs.StringArrayVar(&l.labels, "label", nil, of+"; repeatable")
}

// Labels returns the --label values, keyed by series. It fails if allowed returns an error for a series.
func (l *Look) Labels(allowed func(of string) error) (map[string]string, error) {
	all := map[string]string{}
	for _, text := range l.labels {
		i := strings.LastIndex(strings.TrimSuffix(text, "="), "=")
		for i > strings.Index(text, "=") && allowed(text[:i]) != nil { // the name may contain "=" too
			i = strings.LastIndex(text[:i], "=")
		}
		if i < 1 {
			return nil, fmt.Errorf("--label %s: want a series and its name, as in A=patched", text)
		}
		if err := allowed(text[:i]); err != nil {
			return nil, fmt.Errorf("--label %s: %w", text, err)
		}
		all[text[:i]] = text[i+1:]
	}
	return all, nil
}
