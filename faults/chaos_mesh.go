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

// refuseChaosMesh returns an error with the equivalent line if the document is a manifest of Chaos Mesh, else nil.
// It is not run as it is, because its selectors name pods that only its author can map to nodes.
func refuseChaosMesh(doc *yaml.Node) error {
	var manifest struct {
		APIVersion string `yaml:"apiVersion"`
		Kind       string
		Spec       yaml.Node
	}
	if doc.Decode(&manifest) != nil || !strings.HasPrefix(manifest.APIVersion, "chaos-mesh.org/") {
		return nil
	}
	problem := fmt.Sprintf("this is a Chaos Mesh manifest of kind %.40q, not a timeline", manifest.Kind)
	args, err := chaosArguments(manifest.Kind, &manifest.Spec)
	if err != nil {
		return fmt.Errorf("%s, and reckon knows no equivalent line: %v", problem, err)
	}
	return fmt.Errorf("%s; if its selectors mean the store's nodes, write %s", problem, args)
}

// chaosArguments returns the flags of a run that does what the experiment does.
func chaosArguments(kind string, node *yaml.Node) (string, error) {
	var spec chaosSpec
	if node.Decode(&spec) != nil {
		return "", errors.New("its spec cannot be read")
	}
	if kind == "Schedule" && spec.Type != kind {
		for key, experiment := range spec.Rest {
			if strings.EqualFold(key, spec.Type) {
				return chaosArguments(spec.Type, &experiment)
			}
		}
	}
	line, err := spec.fault(kind)
	if err != nil {
		return "", err
	}
	command := "--faults '%s'"
	if kind == "TimeChaos" {
		command = "reckon simulate with " + command
	}
	if spec.Duration == "" {
		return fmt.Sprintf(command, line), nil
	}
	duration, err := time.ParseDuration(spec.Duration)
	if err != nil || duration <= 0 {
		return "", fmt.Errorf("duration %.40q is not a time", spec.Duration)
	}
	// Faults begin at a third of the load, and the cluster needs as long to recover.
	return fmt.Sprintf(command+" --duration %v", fmt.Sprintf("%s for=%v", line, duration), 3*duration), nil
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
		if from != allNodes && to == from { // the same name would stand for the same nodes
			to = roleLeader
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
	return cmp.Or(map[string]string{"all": allNodes, "one": roleFollower}[mode], roleMinority)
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
