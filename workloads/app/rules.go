package app

import (
	"errors"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/flags"
)

// DecidingRules says which rules decide the verdict. The others only warn. It is the value of --app-rules.
type DecidingRules string

// The sets of rules.
const (
	NoRules    DecidingRules = "false"
	BasicRules DecidingRules = "basic" // see apprecord.CheckBasicRules
	AutoRules  DecidingRules = "auto"  // see rules.CheckAuto
	AllRules   DecidingRules = "true"
)

func (d *DecidingRules) String() string { return string(*d) }

// Type returns that of a switch, because the flag needs no value.
func (*DecidingRules) Type() string { return "bool" }

// Set parses a boolean, BasicRules or AutoRules.
func (d *DecidingRules) Set(text string) error {
	switch all, err := flags.Truth(text); {
	case text == string(BasicRules), text == string(AutoRules):
		*d = DecidingRules(text)
	case err != nil:
		return errors.New("want auto, true, basic or false")
	case all:
		*d = AllRules
	default:
		*d = NoRules
	}
	return nil
}

// Rules says how an application is judged from etcd's side.
type Rules struct {
	Source   apprecord.Source // without a Store, nothing is observed
	Deciding DecidingRules
	Tracking apprecord.Config // Traced and Recovery are set when the observer starts
}
