package faults

import (
	"errors"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// refuseChaosMesh returns an error if any of the documents is a manifest of Chaos Mesh. A manifest cannot be
// translated, because only its author knows which nodes its selectors mean.
func refuseChaosMesh(docs []*yaml.Node) error {
	for _, doc := range docs {
		var manifest struct {
			APIVersion string `yaml:"apiVersion"`
		}
		if doc.Decode(&manifest) == nil && strings.HasPrefix(manifest.APIVersion, "chaos-mesh.org/") {
			return errors.New("this is a Chaos Mesh manifest, not a timeline; " +
				human.ManualPage("tasks/faults") + " lists the fault for each of its actions")
		}
	}
	return nil
}
