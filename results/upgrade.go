package results

import (
	"maps"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// planUpgrades bring a plan.json of any release into today's form, the oldest first. ReadPlan applies them in memory.
// Each names the last release that wrote the old form, and leaves later forms alone.
var planUpgrades = []func(*PlanFile){
	// 50e335c had only the former names of flags.
	func(f *PlanFile) { f.Flags, f.Given = plan.WithCurrentNames(f.Flags, f.Given) },
	func(f *PlanFile) { // 2df476fc did not name its simulator. It added the flag with version 2.
		if f.Backend == Simulated {
			versions := map[string]string{plan.SimVersionKey: "1"}
			if f.Flags[link.CongestionFlag] != nil {
				versions[plan.SimVersionKey] = "2"
			}
			maps.Copy(versions, f.Versions)
			f.Versions = versions
		}
	},
	func(f *PlanFile) { // 11a30fc6 lacked two flags. In a study that varies one, its runs belong to the default.
		if f.Flags["op-timeout"] != nil && f.Flags["require-leader"] == nil {
			f.Flags["require-leader"] = []string{"no"}
		}
		if f.Flags["mtbf"] != nil && f.Flags["mtbf-jitter"] == nil {
			f.Flags["mtbf-jitter"] = []string{"0"}
		}
	},
	withholdSecrets, // 11a30fc6 had the hashes of secrets among its inputs.
	withholdConfig,
}

// summaryUpgrades do the same for ReadSummary. They never compute a number: that needs the record.
var summaryUpgrades = []func(*Summary){
	func(s *Summary) { // 2df476fc had the first leader only in the list of leaders.
		if s.Definitions <= 8 && s.Setup != nil {
			s.Setup.FirstLeader = s.Leaders.At(0)
		}
	},
	func(s *Summary) { // 09fad971 named a wrong branch only in the brief. It also had no list of defects.
		if s.Defects != nil {
			return
		}
		for i, c := range s.Checks {
			s.Checks[i].WrongBranch = strings.HasPrefix(c.Brief, "Wrong transaction:")
		}
		for _, text := range s.Inconclusive { // text that no validity check wrote gives an unknown Check
			var d Defect
			d.Check, d.Why, _ = strings.Cut(text, ": ")
			if slices.Contains(s.StoreFindings, text) {
				d.Finding, d.Why, _ = strings.Cut(d.Why, ": ")
			}
			s.Defects = append(s.Defects, d)
		}
	},
	upgradeThresholds,
	upgradeFindings,
}
