package kibishii

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/lib/atomicfile"
)

const (
	// FleetFile, in a tree's root, names all nodes that generated the pass together. Trees have none by default.
	FleetFile    = ".kibishii-fleet.json"
	newFleetFile = FleetFile + atomicfile.DraftSuffix

	fleetFormat   = 1
	maxFleetBytes = 4 << 20 // more than a value in etcd holds
)

var errNewerFleetFormat = errors.New("use a newer reckon")

type fleetRecord struct {
	Format int      `json:"format"` // absent in files of earlier releases
	Nodes  []string `json:"nodes"`
}

// ReadFleet returns the nodes in the root's FleetFile, or nil if there is no such file.
func ReadFleet(root string) ([]string, error) {
	path := filepath.Join(root, FleetFile)
	switch info, err := os.Lstat(path); {
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil
	case err == nil && !info.Mode().IsRegular(): // a named pipe would block
		return nil, errors.New("not a file")
	}
	text, err := flags.ReadFile(path, maxFleetBytes)
	if err != nil {
		return nil, err
	}
	return decodeFleet(text)
}

func decodeFleet(text []byte) ([]string, error) {
	var r fleetRecord
	err := json.Unmarshal(text, &r) // it sets Format even if another field has a new type
	if r.Format > fleetFormat {
		return nil, fmt.Errorf("it has format %d, and this reckon reads format %d: %w",
			r.Format, fleetFormat, errNewerFleetFormat)
	}
	if err != nil || len(r.Nodes) == 0 {
		return nil, errors.New(`want {"nodes": [NAME, ...]}`)
	}
	return r.Nodes, nil
}

// WriteFleet replaces the root's FleetFile atomically. Without nodes, it removes the file. The next Generate makes the
// change durable.
func WriteFleet(root string, nodes []string) error {
	switch old, err := ReadFleet(root); {
	case errors.Is(err, errNewerFleetFormat):
		return fmt.Errorf("replace %s: %w", FleetFile, err)
	case err == nil && slices.Equal(old, nodes):
		return nil
	}
	if err := replaceFleet(root, nodes); err != nil {
		return fmt.Errorf("record the fleet: %w", err)
	}
	return nil
}

func replaceFleet(root string, nodes []string) error {
	path := filepath.Join(root, FleetFile)
	if len(nodes) == 0 {
		return os.Remove(path)
	}
	text, err := json.Marshal(fleetRecord{fleetFormat, nodes})
	if err != nil {
		return err
	}
	return atomicfile.ReplaceSynced(path, append(text, '\n'), 0o666)
}
