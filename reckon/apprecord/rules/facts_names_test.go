package rules

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"
)

func newNames() *names {
	return &names{groups: map[groupKey]*nameGroup{}, processes: map[string]int{}}
}

// A work queue writes each job into several directories. Whatever the order of its writes, only the job is an ID.
// With four directories and unrelated IDs, the first job alone would look like a family.
func TestDirectoriesOfJobsStayApart(t *testing.T) {
	directories := []string{"mq/tasks/", "mq/claims/", "mq/results/"}
	for seed := range uint64(200) {
		rng := rand.New(rand.NewPCG(seed, 0))
		n := newNames()
		now := time.Second
		used := directories[:2+rng.IntN(2)]
		sharesIDs := rng.IntN(2) == 0
		lastKinds := map[string]string{}
		for job := range 40 {
			for i, directory := range used {
				if job < i*int(seed%8) { // the later stages begin later
					continue
				}
				name := fmt.Sprint(directory, job)
				if !sharesIDs {
					name = fmt.Sprint(directory, rng.Uint32())
				}
				now += time.Duration(rng.IntN(1000)) * time.Millisecond
				lastKinds[directory] = n.note("to put", name, fmt.Sprint("app on c", 1+rng.IntN(2)), now)
			}
		}
		for directory, kind := range lastKinds {
			if got, want := n.pattern("to put", kind), directory+wildcard; got != want {
				t.Errorf("seed %d: got the pattern %s, want %s", seed, got, want)
			}
		}
	}
}

func TestFamiliesOfShortLivedNames(t *testing.T) {
	for _, tc := range []struct {
		want string
		name func(i int) string
	}{
		{"jobs/*", func(i int) string { return fmt.Sprint("jobs/", i) }},
		{"jobs/*/state", func(i int) string { return fmt.Sprintf("jobs/%d/state", i) }},
		{"jobs/*/*", func(i int) string { return fmt.Sprintf("jobs/%d/try%d", i, i) }},
		{"jobs/*/*", func(i int) string { return fmt.Sprintf("jobs/%d/step%d", i/6, i) }},
		{"cfg/s3", func(int) string { return "cfg/s3" }},
	} {
		n := newNames()
		last := ""
		for i := range 60 {
			last = n.note("to put", tc.name(i), "app on c1", time.Duration(1+i)*time.Second)
		}
		if got := n.pattern("to put", last); got != tc.want {
			t.Errorf("names like %s: got the pattern %s, want %s", tc.name(7), got, tc.want)
		}
	}
}

func TestNameThatFollowsAnotherWithANewLease(t *testing.T) {
	const first, second = "cron/leader/", "cron/jobs/"
	for _, tc := range []struct {
		surveyed []string
		want     string
	}{
		{nil, "cron/*/"},
		{[]string{first}, "cron/*/"},
		{[]string{first, second}, second}, // each is a kind of its own, into which a fault must be injected
	} {
		n := newNames()
		for _, name := range tc.surveyed {
			n.noteSurveyed("to get", name)
		}
		for i, name := range []string{first, first, second, second} {
			n.note("to get", name, "app on c1", time.Duration(1+i)*2*time.Second)
		}
		n.leasedAt = 5 * time.Second
		if got := n.pattern("to get", second); got != tc.want {
			t.Errorf("after a survey of %q: got the pattern %s, want %s", tc.surveyed, got, tc.want)
		}
	}
}
