package matrix

import (
	"fmt"
	"io"
	"strconv"
)

// A counter is the variables that a service sets for each of the copies of a job that it runs side by
// side.
type counter struct {
	index, of string
	first     int // the index of the first copy
}

// counters are those whose jobs divide a matrix unless they are told otherwise.
var counters = []counter{
	{"CI_NODE_INDEX", "CI_NODE_TOTAL", 1}, // GitLab; GitHub's strategy.job-index counts from 0, so its workflows give --shard
	{"CIRCLE_NODE_INDEX", "CIRCLE_NODE_TOTAL", 0},
	{"BUILDKITE_PARALLEL_JOB", "BUILDKITE_PARALLEL_JOB_COUNT", 0},
	{"JOB_COMPLETION_INDEX", "JOB_COMPLETIONS", 0}, // Kubernetes sets the first only; the manifest sets the other
}

// arrays are those of batch systems, whose tasks may as well differ in something else, such as
// --seed: they divide a matrix with --shard auto only.
var arrays = []counter{
	{"SLURM_ARRAY_TASK_ID", "SLURM_ARRAY_TASK_COUNT", 0}, // from SLURM_ARRAY_TASK_MIN
	{"AWS_BATCH_JOB_ARRAY_INDEX", "AWS_BATCH_JOB_ARRAY_SIZE", 0},
	{"BATCH_TASK_INDEX", "BATCH_TASK_COUNT", 0}, // Google Batch
	{"CLOUD_RUN_TASK_INDEX", "CLOUD_RUN_TASK_COUNT", 0},
}

// auto is the value of --shard that also takes the shard from an array of jobs.
const auto = "auto"

// ShardFromEnvironment returns the shard that a CI service or Kubernetes assigns to this process,
// and the variables that it was read from; ok is false where none are set. The error names the
// variable that is wrong or missing.
func ShardFromEnvironment(getenv func(string) string) (s Shard, from string, ok bool, err error) {
	return shardFrom(counters, getenv)
}

func shardFrom(all []counter, getenv func(string) string) (s Shard, from string, ok bool, err error) {
	for _, c := range all {
		index := getenv(c.index)
		of := getenv(c.of)
		if index == "" {
			continue // GitLab sets the total alone where a job is not parallel
		}
		from = fmt.Sprintf("%s=%s %s=%s", c.index, index, c.of, of)
		if of == "" {
			return s, from, false, fmt.Errorf("%s=%s is the index of one job of many, but %s is not set: set it to the number of jobs, or give --shard (all, for the whole matrix)", c.index, index, c.of)
		}
		if c.index == "SLURM_ARRAY_TASK_ID" {
			if c.first, err = slurmFirst(getenv); err != nil {
				return s, from, false, err
			}
		}
		i, ierr := strconv.Atoi(index)
		n, nerr := strconv.Atoi(of)
		i += 1 - c.first
		if ierr != nil || nerr != nil || i < 1 || i > n {
			return s, from, false, fmt.Errorf("%s: the index must be from %d to %s: correct it, or give --shard", from, c.first, beforeOr(n, c.first))
		}
		return Shard{i, n}, from, true, nil
	}
	return s, "", false, nil
}

// slurmFirst returns the index of the first task of an array, whose tasks must be numbered without a
// gap: a task of --array=1,5 cannot know which part is its own.
func slurmFirst(getenv func(string) string) (int, error) {
	least := getenv("SLURM_ARRAY_TASK_MIN")
	count := getenv("SLURM_ARRAY_TASK_COUNT")
	most := getenv("SLURM_ARRAY_TASK_MAX")
	first, err := strconv.Atoi(least)
	n, nerr := strconv.Atoi(count)
	last, lerr := strconv.Atoi(most)
	if err != nil || nerr != nil || lerr != nil || last-first+1 != n {
		return 0, fmt.Errorf("SLURM_ARRAY_TASK_MIN=%s SLURM_ARRAY_TASK_MAX=%s SLURM_ARRAY_TASK_COUNT=%s: want an array without gaps, such as --array=1-4, or give --shard", least, most, count)
	}
	return first, nil
}

// AskedShard returns the shard that was asked for with --shard, or the one that the environment names,
// of which it notifies people.
func AskedShard(given string, getenv func(string) string, people io.Writer) (Shard, error) {
	if given != "" && given != auto {
		s, err := ParseShard(given)
		if err != nil {
			return s, fmt.Errorf("--%w", err)
		}
		return s, nil
	}
	s, from, ok, err := ShardFromEnvironment(getenv)
	if !ok && err == nil {
		s, from, ok, err = shardFrom(arrays, getenv)
		switch {
		case given == "" && (err != nil || ok && s.Of > 1):
			fmt.Fprintf(people, "this is one task of an array (%s), and runs everything: --shard auto has each run its part\n", from)
			return Shard{}, nil
		case given == "":
			return Shard{}, nil
		}
	}
	switch {
	case err != nil:
		return s, err
	case ok:
		fmt.Fprintf(people, "shard %s, as %s says (--shard all runs everything)\n", s, from)
	case given == auto:
		return s, fmt.Errorf("--shard auto: found no job index in the environment, such as %s; give i/n, "+
			"for example 2/4, or all", arrays[0].index)
	}
	return s, nil
}

// beforeOr returns the last index of n copies that are counted from first.
func beforeOr(n, first int) string {
	if n < 1 {
		return "the total"
	}
	return strconv.Itoa(n - 1 + first)
}
