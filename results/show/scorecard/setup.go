package scorecard

import (
	"maps"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/judge/headline"
)

// setupRows shows what explains the usual latency: "etcd 3.7.3, 3 nodes, links 20.0 ms one way, 100 ops/s".
// Other settings appear if they are not the default, or if they decided the result.
func setupRows(r run) []Row {
	s := r.Setup
	if s == nil || s.Nodes == 0 {
		return nil
	}
	var load string
	if r.Load.InFlight > 0 {
		load = human.Count(r.Load.InFlight) + " in flight"
	} else if r.Throughput.Offered > 0 {
		load = human.Number(r.Throughput.Offered) + " ops/s"
		if slices.ContainsFunc(r.Injections, results.Injection.IsSpike) {
			load += " on average"
		}
	}
	details := slices.Concat(ItemTexts(clusterItems(*s, r.Args)), []string{load}, ItemTexts(clientItems(*s)))
	lasted := EarlyEnd(*r.Summary)
	if lasted != "" {
		details = append(details, "duration "+lasted)
	}
	if s.Flags != nil {
		for _, name := range slices.Sorted(maps.Keys(*s.Flags)) {
			isShown := name == conditions.TimelineFlag || (name == "duration" && lasted != "") // the faults have rows
			if !isShown {
				details = append(details, strings.TrimSuffix(name+" "+(*s.Flags)[name], " true"))
			}
		}
	}
	return []Row{{Label: "setup", Detail: joinDetails(details...)}}
}

// A SetupItem is one part of the row setup.
type SetupItem struct {
	Text string
	// Repeats names the flag or the argument whose value the text only repeats; "" if it says more.
	Repeats string
	// IsDelay is true for the links' delays.
	IsDelay bool
}

// SetupItems returns the items of the row setup, apart from the load and from Setup.Flags.
func SetupItems(s results.Setup, system string) []SetupItem {
	items := slices.Concat(clusterItems(s, []string{system}), clientItems(s))
	return slices.DeleteFunc(items, func(item SetupItem) bool { return item.Text == "" || s.Nodes == 0 })
}

// ItemTexts returns the text of each item.
func ItemTexts(items []SetupItem) (texts []string) {
	for _, item := range items {
		texts = append(texts, item.Text)
	}
	return texts
}

// clusterItems describes the nodes and their links. Some items may be empty.
func clusterItems(s results.Setup, arguments []string) []SetupItem {
	items := []SetupItem{
		{Text: systemName(s, arguments)},
		{Text: human.CountOf(s.Nodes, "node"), Repeats: "number-nodes"},
	}
	if s.LinkLatency != nil {
		items = append(items, SetupItem{Text: "links " + LengthRange(*s.LinkLatency) + " one way", IsDelay: true})
	}
	return slices.Concat(items, impairmentItems(s), changedSettings(s))
}

func impairmentItems(s results.Setup) (items []SetupItem) {
	if s.LinkJitter > 0 {
		items = append(items, SetupItem{Text: "jitter " + human.Length(s.LinkJitter), Repeats: "link-jitter"})
	}
	// A summary stores the others as one text, in which each begins with the last word of its flag.
	for text := range strings.SplitSeq(s.Impairments, ", ") {
		name, _, _ := strings.Cut(text, " ")
		items = append(items, SetupItem{Text: text, Repeats: "link-" + name})
	}
	return items
}

// clientItems names what makes some latencies longer than a reader would expect.
func clientItems(s results.Setup) (items []SetupItem) {
	if s.LeaderRegion != "" {
		items = append(items, SetupItem{Text: "leader in " + s.LeaderRegion})
		if s.Balance == "" { // the leader's own region then has the worst median
			items = append(items, SetupItem{Text: "clients use all nodes"})
		}
	}
	if s.LockPause > 0 {
		items = append(items, SetupItem{Text: "some lock holders pause for " + human.Length(s.LockPause)})
	}
	return items
}

// defaultElectionMillis is the default of --failure-timeout.
const defaultElectionMillis = 1000

func changedSettings(s results.Setup) []SetupItem {
	var election, preVote, tls, auth, clients, payload, disks string
	if s.ElectionTimeout > 0 && s.ElectionTimeout != defaultElectionMillis {
		election = "election timeout " + human.Length(s.ElectionTimeout)
	}
	switch s.Balance {
	case "":
	case plan.LeaderRole:
		clients = "clients stay on the first leader"
	case plan.FollowerRole:
		clients = "clients stay on a follower of the first leader"
	default:
		clients = s.Balance + " clients"
	}
	if s.NoPreVote && s.Version != results.Simulated { // the name of a simulated system says so
		preVote = "no pre-vote"
	}
	if s.TLS != "" {
		tls = strings.TrimSuffix("TLS for "+s.TLS, " for all")
	}
	if s.Auth {
		auth = "auth"
	}
	if s.Payload > 0 {
		payload = "payload " + human.Size(float64(s.Payload))
	}
	isFlag := s.Flags != nil && (*s.Flags)["disk"] != "" // otherwise a fault needed that kind
	if s.Disk != "" && s.Disk != string(reckon.DiskDir) && !isFlag {
		disks = "disk " + s.Disk
	}
	return []SetupItem{
		{Text: election, Repeats: "failure-timeout"},
		{Text: preVote, Repeats: "system"},
		{Text: tls},
		{Text: auth},
		{Text: clients},
		{Text: payload, Repeats: "payload-size"},
		{Text: disks},
	}
}

// systemName returns the system's own name for its version, or else the system argument.
func systemName(s results.Setup, arguments []string) string {
	version := s.Version
	if len(arguments) > 0 && (version == "" || version == results.Simulated) {
		return strings.TrimSpace(version + " " + arguments[0])
	}
	return headline.ShortName(version)
}

// LengthRange formats the shortest and the longest of some lengths in milliseconds: "5.00 ms to 40.0 ms".
func LengthRange(ms [2]float64) string {
	if ms[0] == ms[1] {
		return human.Length(ms[0])
	}
	return human.Length(ms[0]) + " to " + human.Length(ms[1])
}
