package app

import (
	"slices"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/apprecord"
)

func (w *workload) bindView(fs *pflag.FlagSet) {
	fs.StringVar(&w.view, "app-view", "", "a command that prints what an instance believes, such as 'cat out.conf'; "+
		"after --app-change, a restart of the instance must not change that")
	fs.StringVar(&w.change, "app-change", "",
		"a command that changes or deletes keys of the application; a drill runs it while an instance is cut off")
}

// addView sets the service's View from --app-view.
func (w *workload) addView(s *Service, locate func(*reckon.Command) error) error {
	if w.view == "" {
		return nil
	}
	c, err := parseCommand("--app-view", w.view, locate)
	if !slices.Contains(w.rules.ignored, string(apprecord.View)) {
		s.View = &c
	}
	return err
}

// changeCommand returns the command of --app-change, or nil. Its program is the machine's, even if the instances run in
// containers.
func (w *workload) changeCommand() (*reckon.Command, error) {
	if w.change == "" {
		return nil, nil
	}
	withoutRoot := &workload{}
	c, err := parseCommand("--app-change", w.change, withoutRoot.locate)
	return &c, err
}
