package simulate

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/reckon/sim/scenario"
	"github.com/reckon-bench/reckon/results"
)

// A subject is what a person looks into: it can be simulated again from the beginning, as often as it
// takes.
type subject interface {
	hosts() []plan.Host
	// begin makes the cluster, in which nothing has happened yet, and the function that plays it to its
	// end. The error of that is what was found.
	begin() (c *sim.Cluster, play func() error, err error)
	// checks judges what the cluster recorded.
	checks(c *sim.Cluster) []check.Result
	// undone lists what was to be done to the cluster, and was not.
	undone(c *sim.Cluster) []string
	// save leaves in the directory, which does not exist yet, what others need to look at it.
	save(c *sim.Cluster, dir string) error
}

// planned is a plan's simulation.
type planned struct{ plan *plan.Plan }

func (p planned) hosts() []plan.Host { return p.plan.Hosts }

func (p planned) begin() (*sim.Cluster, func() error, error) {
	s, err := sim.New(p.plan)
	if err != nil {
		return nil, nil, err
	}
	return s.Cluster, s.RunPlan, nil
}

func (p planned) checks(c *sim.Cluster) []check.Result {
	return sim.Judge(context.Background(), p.plan, &c.History)
}

func (p planned) undone(c *sim.Cluster) []string { return scenario.Undone(c.World) }

func (p planned) save(c *sim.Cluster, path string) error {
	dir, err := results.Create(path)
	if err != nil {
		return err
	}
	return errors.Join(dir.WritePlan(results.NewSimulatedFile(p.plan, dir.Path())), sim.Record(&c.History, dir), dir.Close())
}

// scripted is a scenario.
type scripted struct{ scenario scenario.Scenario }

func (s scripted) hosts() (all []plan.Host) {
	for i := range s.scenario.Cluster.Members {
		all = append(all, plan.Host{Name: fmt.Sprintf("n%d", i+1), Role: "member"})
	}
	for i := range max(1, s.scenario.Cluster.Clients) {
		all = append(all, plan.Host{Name: fmt.Sprintf("c%d", i+1), Role: "client"})
	}
	return all
}

// settling bounds how long a member that people started may take to answer.
const settling = 30 * time.Second

func (s scripted) begin() (*sim.Cluster, func() error, error) {
	w, err := s.scenario.World()
	if err != nil {
		return nil, nil, err
	}
	return sim.NewCluster(w, settling), func() error { return s.scenario.Play(w) }, nil
}

func (s scripted) checks(c *sim.Cluster) []check.Result { return s.scenario.Check(c.World) }

func (s scripted) undone(c *sim.Cluster) []string {
	return scenario.Undone(c.World, s.scenario.Timeline...)
}

func (s scripted) save(_ *sim.Cluster, path string) error {
	if err := os.Mkdir(path, 0o777); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(path, scenarioFile), s.scenario.Encode(), 0o666)
}

// scenarioFile is the name of a scenario in a directory.
const scenarioFile = "scenario.yaml"
