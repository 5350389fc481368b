package etcd

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
)

// This file has the settings with which the fault reconfigure restarts members.

// SetNewSettings implements admin.System.
func (e *etcd) SetNewSettings(settings flags.Assignments) { e.newSettings = settings }

// reconfiguredSuffix follows the name of a member for its flags with the new settings.
const reconfiguredSuffix = "+"

func configurationOf(m reckon.Member) string {
	if m.Reconfigured {
		return m.Name + reconfiguredSuffix
	}
	return m.Name
}

// checkNewSettings returns an error for new settings that etcd would refuse, or that reckon could not verify.
func (e *etcd) checkNewSettings() error {
	for _, f := range e.newSettings {
		if err := e.checkNewSetting(f); err != nil {
			return fmt.Errorf("--to-setting %s: %w", f.Name, err)
		}
	}
	for _, member := range e.configurations()[len(e.initialConfigurations()):] {
		heartbeat := e.heartbeatOf(member)
		election := e.electionTimeoutOf(member)
		if election < 5*heartbeat {
			return fmt.Errorf("--to-setting: election-timeout=%s must be at least five times heartbeat-interval=%s; "+
				"set both", milliseconds(election), milliseconds(heartbeat))
		}
		if level := e.flagOf(member, "log-level"); !slices.Contains([]string{"", "info", "debug"}, level) {
			return fmt.Errorf("--to-setting: reckon verifies the settings in etcd's log, which lacks them with "+
				"log-level=%s; add --to-setting log-level=info", level)
		}
		if format := e.flagOf(member, "log-format"); format != "" && format != "json" {
			return fmt.Errorf("--to-setting: reckon verifies the settings in etcd's log, which it cannot read with "+
				"log-format=%s; use --to-setting log-format=json", format)
		}
	}
	return nil
}

// secretSetting matches the names of flags whose values must stay out of a run's results.
var secretSetting = regexp.MustCompile(`token$|password`)

func (e *etcd) checkNewSetting(f flags.Assignment) error {
	known := BuiltInFlags()
	_, afterComma, _ := strings.Cut(f.Value, ",")
	next, _, isAssignment := strings.Cut(afterComma, "=")
	switch {
	case strings.Contains(f.Name, ":"):
		return errors.New("all nodes get the same settings; leave out the node's name")
	case secretSetting.MatchString(f.Name):
		return errors.New("not possible: results show the new settings, and this one may be a secret")
	case isAssignment && known.Lookup(next) != nil:
		return fmt.Errorf("a comma does not separate settings; give --to-setting again for %s", next)
	case f.Name == "election-timeout" || f.Name == "heartbeat-interval":
		ms, _ := strconv.ParseInt(f.Value, 10, 64)
		if ms < 1 || ms > maxElectionTimeout.Milliseconds() || strconv.FormatInt(ms, 10) != f.Value {
			return fmt.Errorf("%q: want a number of milliseconds from 1 to %s", f.Value, milliseconds(maxElectionTimeout))
		}
		return nil
	case f.Name != "pre-vote":
		if err := e.checkSettable(f); err != nil {
			return fmt.Errorf("not possible: %w", err)
		}
	}
	if !e.builtIn() { // any other etcd checks its flags when it is prepared
		return nil
	}
	return validateFlag(f, known)
}

// A startLog is what etcd says about its settings when it starts.
type startLog struct {
	args     []string                   // its command line; etcd logs it since 3.5
	settings map[string]json.RawMessage // the main ones, as they are in effect; nil until the server starts
}

func readStartLog(log []byte) (s startLog) {
	for line := range bytes.Lines(log) {
		var entry struct {
			Msg  string
			Args []string
		}
		if json.Unmarshal(line, &entry) != nil {
			continue
		}
		switch strings.TrimSpace(entry.Msg) {
		case "Running:":
			s.args = entry.Args
		case "starting an etcd server":
			_ = json.Unmarshal(line, &s.settings) // the line is an object
			return s
		}
	}
	return s
}

// LoggedSettings implements admin.System. A timeout, a number or a switch that the server logs must have
// its new value there. Any other setting must be on the command line that it logs.
func (e *etcd) LoggedSettings(m reckon.Member, log []byte) (string, error) {
	start := readStartLog(log)
	if start.settings == nil {
		return "", errors.New("its log does not say that it has started")
	}
	var seen []string
	for _, f := range e.commandFlags(m, nil) {
		isNew := func(s flags.Assignment) bool { return cmp.Or(e.program.Renamed[s.Name], s.Name) == f.Name }
		if !slices.ContainsFunc(e.newSettings, isNew) {
			continue
		}
		got := strings.Trim(string(start.settings[f.Name]), `"`)
		switch want := e.loggedForm(m, f); {
		case got != "" && want != "" && got != want:
			return "", fmt.Errorf("it was to run with %s=%s, and its log has %s", f.Name, want, got)
		case got != "" && want != "":
			seen = append(seen, f.Name+"="+got)
		case slices.Contains(start.args, f.String()):
			seen = append(seen, f.Name+"="+f.Value)
		default:
			return "", fmt.Errorf("its log does not show %s=%s", f.Name, f.Value)
		}
	}
	if seen == nil {
		return "", errors.New("it has none of the new settings")
	}
	return "its log has " + strings.Join(seen, ", "), nil
}

// loggedForm returns the value of the flag as a starting server logs it, or "" if that is not known.
func (e *etcd) loggedForm(m reckon.Member, f flags.Assignment) string {
	heartbeat := e.heartbeatOf(configurationOf(m))
	switch f.Name {
	case "heartbeat-interval":
		return heartbeat.String()
	case "election-timeout": // etcd counts it in whole heartbeats
		return e.electionTimeoutOf(configurationOf(m)).Truncate(heartbeat).String()
	case "auto-compaction-retention": // its unit depends on the mode
		return ""
	}
	if n, err := strconv.ParseInt(f.Value, 0, 64); err == nil && n > 1 { // 0 may mean a default, and 1 true
		return strconv.FormatInt(n, 10)
	}
	if f.Value == "true" || f.Value == "false" {
		return f.Value
	}
	return ""
}
