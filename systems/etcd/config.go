package etcd

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/lib/input"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/systems/etcd/internal/config"
)

const (
	configFlag  = "etcd-config"
	composeFlag = "compose"
	nodesFlag   = "number-nodes"
	// maxConfigBytes is far above any manifest of etcd.
	maxConfigBytes = 1 << 20
)

var _ plan.FlagImporter = (*etcd)(nil)

// ImportFlags replaces --etcd-config by the flags that its file stands for, so that the record of a run needs no
// file. Without that flag, it takes the tuning of the services that the cluster replaces. The flags that were given
// override the file.
func (e *etcd) ImportFlags(given plan.Flags, into plan.ImportTarget) (string, plan.Flags, *plan.Import, error) {
	t := &translation{
		etcd: e, known: BuiltInFlags(), file: e.configFile, nodes: into.Nodes, simulated: into.Simulated,
		word: e.word, flags: maps.Clone(given),
	}
	delete(t.flags, configFlag)
	source := configFlag
	// The flags of a plan have this one without a value, and already have what was imported.
	_, hasFlag := given[configFlag]
	if into.Services != nil && (!hasFlag || slices.ContainsFunc(given[composeFlag], t.isFile)) {
		t.services = into.Services()
	}
	if !hasFlag && len(t.services) > 0 {
		source, t.file = composeFlag, t.services[0].File
	}
	if t.file == "" {
		return "", nil, nil, nil
	}
	content, err := t.read()
	if err == nil && !hasFlag && !t.hasSetting(t.isTuning) {
		return "", nil, nil, nil
	}
	if err == nil {
		err = t.translate()
	}
	if err != nil {
		return "", nil, nil, fmt.Errorf("--%s %s: %w", source, t.file, input.WithSpaces(err, content))
	}
	return t.word, t.flags, &plan.Import{Flag: source, File: t.file, Notes: t.notes(), Warnings: t.warnings()}, nil
}

// A translation turns a configuration file into reckon's flags:
//
//   - Tuning, such as snapshot-count, is passed to etcd.
//   - election-timeout becomes --failure-timeout, and initial-cluster --number-nodes.
//   - https listen URLs and certificates become --tls, with certificates that reckon creates.
//   - pre-vote: false selects the system etcd-no-pre-vote.
//   - Names, addresses, paths, discovery and auth-token are replaced with reckon's own.
//   - A setting that etcd no longer has is left out.
type translation struct {
	etcd      *etcd
	known     *flag.FlagSet
	file      string
	services  []plan.StoreService // in place of the file's content
	config    config.Config
	nodes     int
	simulated bool

	word  string
	flags map[string][]string
	tls   tlsSettings

	kept       flags.Assignments
	translated []string // the flags of reckon that settings were translated to
	replaced   []string // names of settings
	overridden []string
	unknown    []string
	unmodelled []string // by the simulator
}

// isFile reports whether the path is that of the configuration.
func (t *translation) isFile(path string) bool {
	a, errA := os.Stat(path)
	b, errB := os.Stat(t.file)
	return errA == nil && errB == nil && os.SameFile(a, b)
}

// read parses the file or the services, and returns the file's content.
func (t *translation) read() (content []byte, err error) {
	around := config.Surroundings{Name: filepath.Base(t.file), Environ: os.Environ()}
	around.ReadFile = func(path string) ([]byte, error) {
		if !filepath.IsAbs(path) {
			path = filepath.Join(filepath.Dir(t.file), path)
		}
		flags.NoteSecret(path) // only environment files are read
		return flags.ReadFile(path, maxConfigBytes)
	}
	if t.etcd.configFile != "" {
		flags.NoteSecret(t.file) // Helm values and Compose files have passwords too
	}
	if len(t.services) > 0 {
		t.config, err = config.FromServices(t.services, t.known, around)
	} else if content, err = flags.ReadFile(t.file, maxConfigBytes); err == nil {
		t.config, err = config.Parse(content, t.known, around)
	}
	return content, err
}

// hasSetting reports whether any member has a setting whose name is wanted.
func (t *translation) hasSetting(isWanted func(name string) bool) bool {
	return slices.ContainsFunc(t.config.Members, func(m config.Member) bool {
		return slices.ContainsFunc(m.Settings, func(s config.Setting) bool { return isWanted(s.Name) })
	})
}

// checkComplete refuses a file whose tuning is elsewhere.
func (t *translation) checkComplete() error {
	for _, m := range t.config.Members {
		if other := m.Setting("config-file").Value(); other != "" {
			return fmt.Errorf("it sets config-file, so etcd reads %s and ignores all other settings; give that file",
				other)
		}
	}
	isKnown := func(name string) bool { return t.isTuning(name) || t.isReplaced(name) }
	switch {
	case len(t.config.Absent) > 0 && !t.hasSetting(t.isTuning):
		return fmt.Errorf("it has no tuning, and %s; write etcd's settings in its place, or remove it",
			t.config.Absent[0])
	case !t.hasSetting(isKnown) && t.config.Members[0].Image == "":
		return errors.New("it has no setting of etcd; " +
			"want etcd's YAML file, a static pod, a Compose file, ETCD_* variables or flags")
	}
	return nil
}

func (t *translation) translate() error {
	if err := cmp.Or(t.checkComplete(), t.chooseTLS()); err != nil {
		return err
	}
	t.chooseNodes()
	var each []flags.Assignments
	for i, m := range t.config.Members {
		tuning, err := t.tuningOf(m)
		err = cmp.Or(err, t.checkHeartbeat(tuning, nodeName(i)))
		if err != nil && len(t.config.Members) > 1 {
			return fmt.Errorf("%s: %w", m.Name, err)
		} else if err != nil {
			return err
		}
		each = append(each, tuning)
	}
	if err := t.keep(each); err != nil {
		return err
	}
	if len(t.kept) > 0 {
		t.flags["etcd-flag"] = append(t.kept.GetSlice(), t.flags["etcd-flag"]...)
	}
	return nil
}

// nodeName returns the node that gets the member with that index.
func nodeName(index int) string { return fmt.Sprint("n", index+1) }

func (t *translation) isGiven(flag string) bool {
	_, given := t.flags[flag]
	return given
}

// set gives one of reckon's flags the value that a setting stands for.
func (t *translation) set(name, value string) {
	t.flags[name] = []string{value}
	t.translated = append(t.translated, "--"+name+" "+value)
}

// chooseNodes gives the run as many nodes as initial-cluster lists. It never lowers their number, since kubeadm lists
// only the members that had joined by then.
func (t *translation) chooseNodes() {
	listed := 0
	for _, m := range t.config.Members {
		for _, cluster := range m.Setting("initial-cluster").Values {
			names := map[string]bool{}
			for member := range strings.SplitSeq(cluster, ",") {
				if name, _, ok := strings.Cut(member, "="); ok {
					names[strings.TrimSpace(name)] = true
				}
			}
			listed = max(listed, len(names))
		}
	}
	switch isGiven := t.isGiven(nodesFlag) || t.isGiven("wan-regions"); {
	case len(t.services) > 1 && !isGiven: // --compose gives each a node
		t.nodes = len(t.services)
	case t.nodes == 0 || listed <= t.nodes:
	case isGiven:
		t.overridden = append(t.overridden, fmt.Sprintf("its %d members", listed))
	default:
		t.nodes = listed
		t.set(nodesFlag, strconv.Itoa(listed))
	}
}

// keep passes on the tuning of the members: what all have for the run, and the rest for one node each.
func (t *translation) keep(each []flags.Assignments) error {
	var own flags.Assignments
	var differing []string
	for i, tuning := range each {
		for _, s := range tuning {
			lacks := func(other flags.Assignments) bool { return !slices.Contains(other, s) }
			isShared := !slices.ContainsFunc(each, lacks)
			if !isShared {
				own = append(own, flags.Assignment{Name: nodeName(i) + ":" + s.Name, Value: s.Value})
				differing = append(differing, s.Name)
			}
			switch {
			case i > 0:
			case s.Name == electionSetting:
				ms, _ := strconv.Atoi(s.Value) // it has been validated
				t.set("failure-timeout", (time.Duration(ms) * time.Millisecond).String())
			case !isShared:
			case s.Name == preVoteSetting:
				t.word = "etcd-no-pre-vote"
				t.translated = append(t.translated, "the system "+t.word)
			default:
				t.kept = append(t.kept, s)
			}
		}
	}
	// A run that repeats a plan is given what the file gave to that.
	t.kept = slices.DeleteFunc(append(t.kept, own...), func(s flags.Assignment) bool {
		return slices.Contains(t.etcd.flags, s)
	})
	if len(own) == 0 || (len(each) == t.nodes && !t.simulated) {
		return nil
	}
	why := fmt.Sprintf("the run has %d nodes; add --%s %d", t.nodes, nodesFlag, len(each))
	if t.simulated {
		why = "simulated nodes cannot differ; use a real run"
	}
	return fmt.Errorf("its %d members differ in %s, but %s, or %s",
		len(each), strings.Join(distinct(differing), ", "), why, overrideAdvice(differing[0]))
}
