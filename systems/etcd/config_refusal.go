package etcd

import (
	"errors"
	"slices"
	"strings"
)

// A configRefusal collects all that is wrong with the settings of a file, so that one message names it.
type configRefusal struct {
	tls    error
	names  []string // of the settings
	causes []string
	advice []string // for those settings that the file leaves open
}

// add notes why a setting is refused. Members tend to share their faults, so only the first of a setting is kept.
func (r *configRefusal) add(name, cause string) {
	if !slices.Contains(r.names, name) {
		r.names = append(r.names, name)
		r.causes = append(r.causes, cause)
	}
}

// err returns nil if nothing is refused.
func (r *configRefusal) err() error {
	parts := slices.Clone(r.causes)
	if len(r.advice) > 0 {
		parts = append(parts, "write one value in the file, or "+strings.Join(distinct(r.advice), ", and "))
	}
	if r.tls != nil {
		parts = append(parts, r.tls.Error())
	}
	if len(parts) == 0 {
		return nil
	}
	return errors.New(strings.Join(parts, "; "))
}
