package topologies

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/flags"
)

// zoneRoundTrip is assumed between two zones of one region.
const zoneRoundTrip = time.Millisecond

// The names of zones, in lower case. The first group is the region.
var (
	awsZone   = regexp.MustCompile(`^([a-z]{2}(?:-gov)?-(?:north|south|east|west|central)[a-z]*-\d)[a-z]$`)
	gcpZone   = regexp.MustCompile(`^((?:us|europe|asia|australia|me|africa|[a-z]+america)-[a-z]+\d+)-[a-z]$`)
	azureZone = regexp.MustCompile(`^(.+)-[1-3]$`) // as in the labels of Kubernetes
)

// regionOfZone returns the region of a cloud's zone, such as us-east-1 for us-east-1a. It returns any other name
// unchanged.
func regionOfZone(name string) string {
	folded := flags.FoldRegion(name)
	for _, zone := range []*regexp.Regexp{awsZone, gcpZone} {
		if m := zone.FindStringSubmatch(folded); m != nil {
			return m[1]
		}
	}
	if m := azureZone.FindStringSubmatch(folded); m != nil && cloudOf(m[1:]) == "azure" {
		return m[1]
	}
	return name
}

func isZone(name string) bool { return regionOfZone(name) != name }

// regionOf returns the region that decides the distances of a place. A zone counts as a region of its own if the user
// has given its times.
func (w *wan) regionOf(place string) string {
	if w.ignoresZones || !isZone(place) {
		return place
	}
	hasOwnTimes := flags.RegionIndex(w.matrix.names, place) >= 0
	if hasOwnTimes || (w.matrix.names == nil && w.hasLatency()) {
		return place
	}
	return regionOfZone(place)
}

// regionsOf returns the distinct regions of the places, in their order.
func (w *wan) regionsOf(places []string) (all []string) {
	seen := map[string]bool{}
	for _, place := range places {
		if region := w.regionOf(place); !seen[flags.FoldRegion(region)] {
			all = append(all, region)
			seen[flags.FoldRegion(region)] = true
		}
	}
	return all
}

// withZones returns the matrix with the names of the zones in use. They have no rows: see siteOf.
func (w *wan) withZones(m regions) regions {
	for _, name := range slices.Concat(w.places, w.clientRegions) {
		if isZone(name) && flags.RegionIndex(m.names, name) < 0 && flags.RegionIndex(m.names, w.regionOf(name)) >= 0 {
			m.names = append(slices.Clip(m.names), flags.CleanRegion(name))
		}
	}
	return m
}

// A site is the region or the zone of a data centre.
type site struct {
	name   string
	region string // the same for all zones of a region
	row    int    // of the region, in a matrix that has times
}

// siteOf returns the site with that index in the names of the matrix.
func (w *wan) siteOf(m regions, place int) site {
	s := site{name: m.names[place], region: flags.FoldRegion(w.regionOf(m.names[place])), row: place}
	if m.millis != nil && place >= len(m.millis) {
		s.row = flags.RegionIndex(m.names, s.region)
		s.region = flags.FoldRegion(m.names[s.row])
	}
	return s
}

// zoneNotes returns a note if zones share a region.
func (w *wan) zoneNotes() []string {
	first := map[string]string{} // of the places in each region
	var shared []string
	for _, name := range slices.Concat(w.places, w.clientRegions) {
		place := flags.FoldRegion(name)
		region := flags.FoldRegion(w.regionOf(name))
		first[region] = cmp.Or(first[region], place)
		if first[region] != place {
			shared = append(shared, name)
		}
	}
	if shared == nil {
		return nil
	}
	return []string{fmt.Sprintf("wan-regions: a round trip of %v is assumed between the zones of %s",
		zoneRoundTrip, strings.Join(w.regionsOf(shared), ", "))}
}

// checkZones returns the error of a layout in which --wan-regions alone decides the distances of zones.
func (w *wan) checkZones() error {
	if w.matrix.names != nil || !slices.ContainsFunc(w.places, isZone) {
		return nil
	}
	trial := *w
	trial.ignoresZones = false
	_, err := trial.layout()
	if err != nil {
		return err
	}
	return trial.checkCloud()
}
