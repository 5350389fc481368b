package app

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/apprecord/rules"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/workloads"
)

// appRules is the part of the workload app that judges it from etcd's side.
type appRules struct {
	deciding DecidingRules
	ignored  []string
	request  string
	drill    drillFlag
	source   apprecord.Source
}

var _ apprecord.Observed = (*workload)(nil)

// ObserveAt sets where the application is observed.
func (w *workload) ObserveAt(s apprecord.Source) { w.rules.source = s }

// IsOwnKey reports whether the key is one of the light load.
func (*workload) IsOwnKey(key string) bool { return strings.HasPrefix(key, appLoadPrefix) }

func (r *appRules) bind(fs *pflag.FlagSet) {
	r.deciding = AutoRules
	fs.VarPF(&r.deciding, "app-rules", "", "which broken rules fail the run: auto, those that fail a drill; "+
		"true, all; basic, registrations and leader; false, none").NoOptDefVal = string(AllRules)
	fs.StringSliceVar(&r.ignored, "app-ignore", nil,
		"what not to check: a rule such as watches, or a key prefix such as locks/ or 'tmp-*'")
	fs.StringVar(&r.request, "app-request", "",
		"the only kind of request that faults on single requests affect, such as 'put lock/* if absent' (default: all)")
	fs.Var(&r.drill, "app-drill", "makes the run part of a drill, which sets this flag: survey, or the holdings to "+
		"expect. With holdings, the last client host has the light load and no instance")
}

func (r *appRules) validate(s reckon.Setting) error {
	for _, name := range r.ignored {
		if !isKeyPrefix(name) && !slices.Contains(apprecord.Rules(), apprecord.Rule(name)) {
			return fmt.Errorf("--app-ignore: %w (a key prefix has a / or ends in *)",
				flags.Suggest("rule", name, apprecord.Rules()))
		}
	}
	if err := apprecord.RequestKind(r.request).Validate(); r.request != "" && err != nil {
		return fmt.Errorf("--app-request %q: %w", r.request, err)
	}
	if r.drill.mode == apprecord.Scenario && len(s.Clients) < 2 {
		return errors.New("--app-drill: the light load needs a client host of its own; add one with --number-clients")
	}
	if r.deciding == AllRules && !s.Administered {
		return errors.New("--app-rules: this system does not show what an application holds; use etcd")
	}
	return nil
}

// isKeyPrefix tells a prefix in --app-ignore from a rule, which may be misspelt.
func isKeyPrefix(name string) bool {
	return strings.Contains(name, "/") || strings.HasSuffix(name, "*")
}

func (r *appRules) config() Rules {
	c := Rules{Source: r.source, Deciding: r.deciding}
	c.Tracking.Mode = r.drill.mode
	c.Tracking.Expected = r.drill.expected
	c.Tracking.OnlyKind = apprecord.RequestKind(r.request)
	for _, name := range r.ignored {
		if isKeyPrefix(name) {
			c.Tracking.IgnoredPrefixes = append(c.Tracking.IgnoredPrefixes, strings.TrimSuffix(name, "*"))
		} else {
			c.Tracking.IgnoredRules = append(c.Tracking.IgnoredRules, apprecord.Rule(name))
		}
	}
	return c
}

// checks returns the check of the rules, if any decide the verdict.
func (r *appRules) checks(s reckon.Setting) []reckon.Check {
	run := apprecord.CheckRules
	switch {
	case r.deciding == NoRules, r.deciding != AllRules && !s.Administered:
		return nil
	case r.deciding == AutoRules:
		run = rules.CheckAuto
	case r.deciding == BasicRules:
		run = apprecord.CheckBasicRules
	}
	c := workloads.SharedCheck(apprecord.RulesCheckName, run)
	c.Unobserved = true
	c.Packed = true
	return []reckon.Check{c}
}
