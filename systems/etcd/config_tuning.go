package etcd

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/mod/semver"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/systems/etcd/internal/config"
)

// The settings that reckon has flags and systems of its own for, or derives from them.
const (
	electionSetting  = "election-timeout"
	heartbeatSetting = "heartbeat-interval"
	preVoteSetting   = "pre-vote"
)

const defaultQuotaBytes = 2 << 30

// etcd's own defaults apply to a file without these settings, where reckon would choose other values.
var (
	defaultElection  = flags.Assignment{Name: electionSetting, Value: "1000"}
	defaultHeartbeat = flags.Assignment{Name: heartbeatSetting, Value: "100"}
	defaultQuota     = flags.Assignment{Name: "quota-backend-bytes", Value: strconv.Itoa(defaultQuotaBytes)}
)

// formerDefaults has the defaults that etcd had before a version.
var formerDefaults = []struct {
	before string
	flags.Assignment
}{
	{"v3.5", flags.Assignment{Name: preVoteSetting, Value: "false"}},
	{"v3.6", flags.Assignment{Name: "snapshot-count", Value: "100000"}},
}

// siteSetting matches site-specific settings other than those in managedFlags: hosts, addresses, files and names in
// certificates.
var siteSetting = regexp.MustCompile(`^(initial-cluster-token|cors|host-whitelist|auth-token|.*-urls|discovery-.*|` +
	`.*-file|.*allowed-(cn|hostname)|.*distributed-tracing.*|.*log-rotation.*|log-format|log-output)$`)

// gatesFlag is the flag of etcd whose values add up.
const gatesFlag = "feature-gates"

// featureGates has the gates that took the place of experimental flags in etcd 3.6 (features/etcd_gate.go).
var featureGates = map[string]string{
	"initial-corrupt-check":             "InitialCorruptCheck",
	"compact-hash-check-enabled":        "CompactHashCheck",
	"enable-lease-checkpoint":           "LeaseCheckpoint",
	"enable-lease-checkpoint-persist":   "LeaseCheckpointPersist",
	"stop-grpc-service-on-defrag":       "StopGRPCServiceOnDefrag",
	"txn-mode-write-with-shared-buffer": "TxnModeWriteWithSharedBuffer",
}

// isReplaced reports whether reckon has a value of its own for the setting.
func (t *translation) isReplaced(name string) bool {
	name = strings.TrimPrefix(name, experimentalPrefix)
	_, isManaged := managedFlags[name]
	return (isManaged && name != electionSetting && name != preVoteSetting) || siteSetting.MatchString(name)
}

// isTuning reports whether etcd has the setting, and reckon does not replace it.
func (t *translation) isTuning(name string) bool {
	return !t.isReplaced(name) && t.flagFor(name, "").Name != ""
}

// flagFor returns the flag of the run's etcd for a setting, without a name if there is none. For the built-in etcd, a
// former experimental flag gets its current name or feature gate.
func (t *translation) flagFor(name, value string) flags.Assignment {
	switch current := strings.TrimPrefix(name, experimentalPrefix); {
	case !t.etcd.builtIn() && current != name: // that etcd is asked for its flags when it is prepared
		return flags.Assignment{Name: name, Value: value}
	case featureGates[current] != "":
		return flags.Assignment{Name: gatesFlag, Value: featureGates[current] + "=" + value}
	case t.known.Lookup(current) != nil:
		return flags.Assignment{Name: current, Value: value}
	}
	return flags.Assignment{}
}

// withDefaults returns the member's settings, and the defaults of its etcd where the run's would differ.
func (t *translation) withDefaults(m config.Member) []config.Setting {
	var defaults flags.Assignments
	for _, d := range formerDefaults {
		if v := imageVersion(m); v != "" && t.etcd.builtIn() && semver.Compare(v, d.before) < 0 {
			defaults = append(defaults, d.Assignment)
		}
	}
	if t.hasSetting(func(name string) bool { return name == electionSetting }) && !t.isOverridden(electionSetting) {
		defaults = append(defaults, defaultElection, defaultHeartbeat)
	}
	all := slices.Clone(m.Settings)
	for _, d := range append(defaults, defaultQuota) {
		if m.Setting(d.Name).Value() == "" && !t.isOverridden(d.Name) {
			all = append(all, config.Setting{Name: d.Name, Values: []string{d.Value}})
		}
	}
	return all
}

// isOverridden reports whether the command line sets the flag for all nodes.
func (t *translation) isOverridden(name string) bool {
	switch name {
	case electionSetting:
		return t.isGiven("failure-timeout")
	case preVoteSetting:
		return !t.etcd.preVote
	}
	return t.etcd.flag(name) != ""
}

// overrideAdvice says how the command line sets the flag for all nodes.
func overrideAdvice(name string) string {
	switch name {
	case electionSetting:
		return "choose one value with --failure-timeout DURATION"
	case preVoteSetting:
		return "turn it off with the system etcd-no-pre-vote"
	}
	return "choose one value with --etcd-flag " + name + "=VALUE"
}

// tuningOf returns the flags that a member passes to etcd, and notes what becomes of its other settings. Feature gates
// are joined into one flag.
func (t *translation) tuningOf(m config.Member, refused *configRefusal) (tuning flags.Assignments) {
	for _, s := range t.withDefaults(m) {
		f := t.flagFor(s.Name, s.Value())
		isModelled := isSimulable(f) || f.Name == electionSetting || f.Name == preVoteSetting
		switch {
		case t.isReplaced(s.Name) || t.tls.checkFlag(strings.TrimPrefix(s.Name, experimentalPrefix)) != nil:
			t.replaced = append(t.replaced, s.Name)
		case f.Name == "":
			t.unknown = append(t.unknown, s.Name)
		case t.isOverridden(f.Name) && (f.Name != gatesFlag || s.Problem != ""): // gates add up
			t.overridden = append(t.overridden, f.Name)
		case t.simulated && !isModelled:
			t.unmodelled = append(t.unmodelled, f.Name)
		case s.Problem != "":
			refused.add(s.Name, t.memberPrefix(m)+s.Name+": "+s.Problem)
			refused.advice = append(refused.advice, overrideAdvice(f.Name))
		default:
			valid, err := t.withValid(tuning, f)
			switch {
			case err == nil:
				tuning = valid
			case t.config.Interpolated:
				refused.add(s.Name, fmt.Sprintf("%s%s: %v", t.memberPrefix(m), s.Name, err))
			default:
				refused.add(s.Name, fmt.Sprintf("%s%s=%s: %v", t.memberPrefix(m), s.Name, s.Value(), err))
			}
		}
	}
	return tuning
}

// withValid returns the tuning with the flag, or an error if its value is not valid.
func (t *translation) withValid(tuning flags.Assignments, f flags.Assignment) (flags.Assignments, error) {
	switch {
	case f.Name == preVoteSetting:
		if on, err := strconv.ParseBool(f.Value); err != nil {
			return nil, errors.New("want true or false")
		} else if on {
			return tuning, nil
		}
		f.Value = "false"
	case f.Name == electionSetting:
		ms, err := strconv.ParseUint(f.Value, 10, 32)
		if err != nil {
			return nil, errors.New("want a whole number of milliseconds")
		}
		if d := time.Duration(ms) * time.Millisecond; d == 0 || d > maxElectionTimeout || d%electionTimeoutStep != 0 {
			return nil, fmt.Errorf("want a multiple of %s up to %s; --failure-timeout overrides it",
				milliseconds(electionTimeoutStep), milliseconds(maxElectionTimeout))
		}
	case t.etcd.builtIn():
		if err := validateFlag(f, t.known); err != nil && t.config.Interpolated { // etcd's error may quote the value
			return nil, errors.New("etcd does not accept its value; docker compose config shows it")
		} else if err != nil {
			return nil, err
		}
	}
	if i := slices.IndexFunc(tuning, func(g flags.Assignment) bool { return g.Name == f.Name }); i >= 0 {
		if f.Name != gatesFlag { // it is also there as an experimental one
			return slices.Replace(tuning, i, i+1, f), nil
		}
		tuning[i].Value += "," + f.Value
		return tuning, nil
	}
	return append(tuning, f), nil
}

// checkHeartbeat returns an error if the file's heartbeat does not suit the member's election timeout. checkTimeouts
// would blame --etcd-flag.
func (t *translation) checkHeartbeat(tuning flags.Assignments, node string) error {
	values := map[string]string{}
	for _, f := range tuning {
		values[f.Name] = f.Value
	}
	own, _ := time.ParseDuration(values[electionSetting] + "ms") // 0 without one
	election := cmp.Or(own, t.etcd.electionTimeoutOf(node))
	heartbeat, has := values[heartbeatSetting]
	if ms, _ := strconv.ParseUint(heartbeat, 10, 32); !has || (ms > 0 && int64(ms) <= election.Milliseconds()/5) {
		return nil
	}
	return fmt.Errorf("its heartbeat-interval of %s ms must be from 1 to %s, a fifth of the election timeout of %v; "+
		"--etcd-flag heartbeat-interval=%s overrides it",
		heartbeat, milliseconds(election/5), election, milliseconds(election/10))
}

var imageTag = regexp.MustCompile(`:v?(3\.\d+(?:\.\d+)?)`)

// imageVersion returns the version in the tag of the member's image, such as v3.6.5 for etcd:3.6.5-0, or "".
func imageVersion(m config.Member) string {
	if tag := imageTag.FindStringSubmatch(m.Image); tag != nil {
		return "v" + tag[1]
	}
	return ""
}
