package faults

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/pflag"
	"go.yaml.in/yaml/v3"

	"github.com/reckon-bench/reckon/reckon/link"
)

// chaosSpec has the fields of a Chaos Mesh experiment that decide which fault is equivalent.
type chaosSpec struct {
	Action, Mode, Direction, Duration string
	Target                            *struct{ Mode string }

	Delay           yaml.Node // a mapping in NetworkChaos, a time in IOChaos
	Loss            struct{ Loss, Correlation string }
	Duplicate       struct{ Duplicate, Correlation string }
	Corrupt         struct{ Corrupt, Correlation string }
	Bandwidth, Rate struct{ Rate string }
	TimeOffset      string `yaml:"timeOffset"`

	// A Schedule has the kind of its experiment in Type, and the experiment under a key of that name.
	Type string
	Rest map[string]yaml.Node `yaml:",inline"`
}

// chaosManifest is a Kubernetes object.
type chaosManifest struct {
	APIVersion string `yaml:"apiVersion"`
	Kind       string
	Spec       yaml.Node
}

// A chaosExperiment is an experiment as an entry of a timeline.
type chaosExperiment struct {
	kind     string
	line     string        // without times
	duration time.Duration // 0 if it has none
}

// refuseChaosMesh returns an error with the equivalent line if any of the documents is a manifest of Chaos Mesh, else
// nil. It is not run as it is, because its selectors name pods that only its author can map to nodes.
func refuseChaosMesh(docs []*yaml.Node) error {
	var manifests []chaosManifest
	for _, doc := range docs {
		var m chaosManifest
		if doc.Decode(&m) == nil && strings.HasPrefix(m.APIVersion, "chaos-mesh.org/") {
			manifests = append(manifests, m)
		}
	}
	if len(manifests) == 0 {
		return nil
	}
	problem := fmt.Sprintf("this is a Chaos Mesh manifest of kind %.40q, not a timeline", manifests[0].Kind)
	if len(manifests) > 1 {
		problem = fmt.Sprintf("this is a Chaos Mesh manifest of %d experiments, not a timeline", len(manifests))
	}
	var experiments []chaosExperiment
	for i, m := range manifests {
		e, err := readExperiment(m.Kind, &m.Spec)
		if err != nil {
			if len(manifests) > 1 {
				err = fmt.Errorf("experiment %d, of kind %.40q: %v", i+1, m.Kind, err)
			}
			return fmt.Errorf("%s, and reckon knows no equivalent line: %v", problem, err)
		}
		experiments = append(experiments, e)
	}
	return fmt.Errorf("%s; if its selectors mean the store's nodes, write %s", problem, chaosArguments(experiments))
}

func readExperiment(kind string, node *yaml.Node) (e chaosExperiment, err error) {
	var spec chaosSpec
	if node.Decode(&spec) != nil {
		return e, errors.New("its spec cannot be read")
	}
	if kind == "Schedule" && spec.Type != kind {
		for key, experiment := range spec.Rest {
			if strings.EqualFold(key, spec.Type) {
				return readExperiment(spec.Type, &experiment)
			}
		}
	}
	e.kind = kind
	if e.line, err = spec.fault(kind); err != nil || spec.Duration == "" {
		return e, err
	}
	if e.duration, err = time.ParseDuration(spec.Duration); err != nil || e.duration <= 0 {
		return e, fmt.Errorf("duration %.40q is not a time", spec.Duration)
	}
	return e, nil
}

// chaosDefaultDuration is how long several experiments last if none of them says.
const chaosDefaultDuration = 10 * time.Second

// chaosArguments returns the flags of a run that does what the experiments do. They begin together, as they do when
// their file is applied. That is at a third of the load, and the cluster gets as long to recover.
func chaosArguments(experiments []chaosExperiment) string {
	var longest time.Duration
	for _, e := range experiments {
		longest = max(longest, e.duration)
	}
	var start, command string
	if len(experiments) > 1 {
		longest = cmp.Or(longest, chaosDefaultDuration)
		start = fmt.Sprintf(" at=%v", longest)
	}
	var entries []string
	for _, e := range experiments {
		entry := e.line + start
		if e.duration > 0 {
			entry += fmt.Sprintf(" for=%v", e.duration)
		}
		entries = append(entries, entry)
		if e.kind == "TimeChaos" {
			command = "reckon simulate with "
		}
	}
	command += "--faults '" + strings.Join(entries, "; ") + "'"
	if longest > 0 {
		command += fmt.Sprintf(" --duration %v", 3*longest)
	}
	return command
}

// fault returns the experiment as an entry of a timeline on one line, without its duration.
func (s *chaosSpec) fault(kind string) (string, error) {
	if kind == "NetworkChaos" {
		return s.networkFault()
	}
	target, ok := map[string]string{"all": roleAll, "one": roleRandom}[s.Mode]
	if !ok {
		target = "n1,n2" // other modes take a number or a share of the pods
	}
	switch {
	case kind == "PodChaos":
		return "leader target=" + target, nil
	case kind == "StressChaos":
		return "starve target=" + target, nil
	case kind == "IOChaos" && s.Action == "fault":
		return "failing-disk target=" + target, nil
	case kind == "IOChaos" && s.Action == "latency":
		return appendDuration("slow-disk target="+target+" disk-delay=", s.Delay.Value)
	case kind == "TimeChaos":
		return appendDuration("clock-jump target="+target+" clock-by=", s.TimeOffset)
	}
	return "", errors.New("reckon list names all faults")
}

// appendDuration parses a positive duration of the manifest and appends it to the line.
func appendDuration(line, text string) (string, error) {
	d, err := time.ParseDuration(text)
	if err != nil || d <= 0 {
		return "", fmt.Errorf("%.40q is not a time above 0", text)
	}
	return line + d.String(), nil
}

func (s *chaosSpec) networkFault() (string, error) {
	from, to := chaosHosts(s.Mode), allNodes+","+allClients
	if s.Target != nil {
		to = chaosHosts(s.Target.Mode)
		if from == roleMinority && to == from { // both would stand for the same nodes
			to = roleRandom
		}
	}
	if s.Direction == "from" {
		from, to = to, from
	}
	paths := "from=" + from + " to=" + to
	if s.Direction == "both" {
		paths += " both-ways=true"
	}
	if s.Action == "partition" {
		return "cut " + paths, nil
	}
	shape, err := s.shape()
	return "shape " + paths + " " + shape.Words(), err
}

// chaosHosts returns the hosts that a mode selects, as a name that the faults shape and cut accept.
func chaosHosts(mode string) string {
	return cmp.Or(map[string]string{"all": allNodes, "one": roleRandom}[mode], roleMinority)
}

// shape returns the impairments of the experiment. It parses the netem line that Chaos Mesh would run.
func (s *chaosSpec) shape() (link.Shape, error) {
	var delay struct {
		Latency, Jitter, Correlation string
		Reorder                      struct{ Reorder, Correlation string }
	}
	if !s.Delay.IsZero() && s.Delay.Decode(&delay) != nil {
		return link.Shape{}, errors.New("its delay cannot be read")
	}
	var line []string
	for _, option := range [][]string{
		{"delay", delay.Latency, cmp.Or(delay.Jitter, "0ms"), delay.Correlation},
		{"reorder", delay.Reorder.Reorder, delay.Reorder.Correlation},
		{"loss", s.Loss.Loss, s.Loss.Correlation},
		{"duplicate", s.Duplicate.Duplicate, s.Duplicate.Correlation},
		{"corrupt", s.Corrupt.Corrupt, s.Corrupt.Correlation},
		{"rate", cmp.Or(s.Bandwidth.Rate, s.Rate.Rate)},
	} {
		if option[1] != "" {
			line = append(line, option...)
		}
	}
	parts, fs := link.NewFlags(0), pflag.NewFlagSet("", pflag.ContinueOnError)
	parts.BindNetem(fs, netemFlag)
	if err := fs.Set(netemFlag, strings.Join(line, " ")); err != nil {
		return link.Shape{}, unwrapFlagError(err)
	}
	return parts.Shape()
}
