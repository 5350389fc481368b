package app

import (
	"errors"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/flags"
)

// Deciding says which rules decide the verdict. The others only warn. It is the value of --app-rules.
type Deciding string

// The sets of rules.
const (
	NoRules    Deciding = "false"
	BasicRules Deciding = "basic" // see apprecord.CheckBasicRules
	AutoRules  Deciding = "auto"  // see rules.CheckAuto
	AllRules   Deciding = "true"
)

func (d *Deciding) String() string { return string(*d) }

// Type returns that of a switch, because the flag needs no value.
func (*Deciding) Type() string { return "bool" }

// Set parses a boolean, BasicRules or AutoRules.
func (d *Deciding) Set(text string) error {
	switch all, err := flags.Truth(text); {
	case text == string(BasicRules), text == string(AutoRules):
		*d = Deciding(text)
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
	Deciding Deciding
	Tracking apprecord.Config // Traced and Recovery are set when the observer starts
}
