package plan

import (
	"errors"
	"fmt"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
)

// checkTriggers rejects injections that wait for a condition that cannot be observed on this store.
func (p *Plan) checkTriggers() error {
	for _, s := range p.Injections {
		if err := p.checkTrigger(s.Once); err != nil {
			return fmt.Errorf("fault %s, once %s: %w", s.Fault, s.Once, err)
		}
	}
	return nil
}

// triggerSources names what is observed for each kind of condition that only real members support.
var triggerSources = map[reckon.TriggerKind]string{
	reckon.TriggerMetric: "metrics", reckon.TriggerLog: "log", reckon.TriggerUprobe: "functions to probe",
}

// checkTrigger returns an error if the condition cannot be observed on this store.
func (p *Plan) checkTrigger(c reckon.Trigger) error {
	switch c.Kind {
	case reckon.TriggerLeaderChange, reckon.TriggerTerm:
		if p.Setting.Leaderless {
			return fmt.Errorf("system %s has no leader, and no terms", p.Args.System)
		}
	case reckon.TriggerAppJudged:
		if !p.Setting.HasApp {
			return errors.New("it waits for your application, so it needs the workload app")
		}
	case reckon.TriggerRevision:
		if p.Setting.Revisions != reckon.GlobalRevisions {
			return fmt.Errorf("system %s has no store-wide revision to wait for; use another condition", p.Args.System)
		}
	case reckon.TriggerMetric, reckon.TriggerLog, reckon.TriggerUprobe:
		if p.Simulated {
			return fmt.Errorf("simulated nodes have no %s; use the condition leader-change, term, revision or ops",
				triggerSources[c.Kind])
		}
		if c.Kind != reckon.TriggerMetric {
			return nil
		}
		system, ok := p.System.(admin.MetricQuerier)
		if !ok {
			return fmt.Errorf("system %s exposes no metrics; use etcd, or another condition", p.Args.System)
		}
		return system.Measures(c.Name)
	}
	return nil
}
