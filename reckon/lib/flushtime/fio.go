package flushtime

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

var (
	// fioJSON matches from the first brace to fio's version. A tool such as jq may have sorted the keys.
	fioJSON = regexp.MustCompile(`(?s)\{.*?"fio version"`)
	fioText = regexp.MustCompile(`percentiles \([num]sec\):|\(groupid=\d+, jobs=`)
	// fioSync matches the percentiles of a job's fsyncs, and the line with their range if that was copied too.
	fioSync = regexp.MustCompile(`(?:sync \(([num]s)ec\): min=\s*([\d.]+[kM]?), max=\s*([\d.]+[kM]?),[^\r\n]*\s*)?` +
		`sync percentiles \(([num]s)ec\):((?:\s*\|[^\r\n]*)+)`)
	fioPercentile = regexp.MustCompile(`([\d.]+)th=\[\s*(\d+)\]`)
)

// fioSyncTimes is what fio reports on the fsyncs of one job.
type fioSyncTimes struct {
	Min, Max   time.Duration // 0 if unknown
	Percentile map[string]time.Duration
}

// fioReport is one document of fio's JSON.
type fioReport struct {
	Jobs []struct {
		Sync struct {
			Times fioSyncTimes `json:"lat_ns"`
		}
	}
}

// readFioJSON reads the output of fio --output-format=json, which may be mixed with fio's warnings. With
// --status-interval, each report includes those before it, so the last counts.
func readFioJSON(output []byte) (Distribution, error) {
	var report fioReport
	afterLast := len(output) - bytes.LastIndex(output, []byte(`"fio version"`))
	for number := 1; len(output) > afterLast; number++ {
		output = output[max(0, bytes.IndexByte(output, '{')):]
		report = fioReport{}
		decoder := json.NewDecoder(bytes.NewReader(output))
		if err := decoder.Decode(&report); err != nil {
			return Distribution{}, fmt.Errorf("fio's JSON: report %d: %v", number, err)
		}
		output = output[decoder.InputOffset():]
	}
	var jobs []fioSyncTimes
	for _, job := range report.Jobs {
		if times := job.Sync.Times; times.Max > 0 && len(times.Percentile) > 0 {
			jobs = append(jobs, times)
		}
	}
	return fioDistribution(jobs)
}

// readFioText reads fio's normal output, or its section on fsyncs. Of several reports, the last counts.
func readFioText(output string) (Distribution, error) {
	for report := range strings.SplitSeq(output, "Run status group 0 ") { // which follows a report's jobs
		if fioSync.MatchString(report) {
			output = report
		}
	}
	var jobs []fioSyncTimes
	for _, m := range fioSync.FindAllStringSubmatch(output, -1) {
		job := fioSyncTimes{Percentile: map[string]time.Duration{}}
		if unit := m[1]; unit != "" {
			job.Min = fioTime(m[2], unit)
			job.Max = fioTime(m[3], unit)
		}
		for _, p := range fioPercentile.FindAllStringSubmatch(m[5], -1) {
			job.Percentile[p[1]] = fioTime(p[2], m[4])
		}
		jobs = append(jobs, job)
	}
	return fioDistribution(jobs)
}

// fioTime reads a number such as 900 or 1203.5k. For an invalid one it returns a time above maxTime.
func fioTime(number, unit string) time.Duration {
	factor := time.Duration(1)
	switch last := len(number) - 1; number[last] {
	case 'k':
		number = number[:last]
		factor = 1e3
	case 'M':
		number = number[:last]
		factor = 1e6
	}
	d, err := time.ParseDuration(number + unit)
	if err != nil || d > maxTime {
		return maxTime + 1
	}
	return d * factor
}

func fioDistribution(jobs []fioSyncTimes) (Distribution, error) {
	switch {
	case len(jobs) > 1:
		return Distribution{}, fmt.Errorf("this output of fio has %d jobs; want one, or fio --group_reporting",
			len(jobs))
	case len(jobs) == 0 || len(jobs[0].Percentile) == 0:
		return Distribution{}, errors.New("this output of fio has no sync percentiles; run fio with --fdatasync=1")
	}
	job := jobs[0]
	p := percentiles{}
	lowest := job.Min
	highest := job.Max
	for label, took := range job.Percentile {
		rank, err := strconv.ParseFloat(label, 64)
		if err != nil {
			return Distribution{}, fmt.Errorf("fio's percentile %.40q: want a number", label)
		}
		p[rank] = took
		lowest = min(lowest, took)
		highest = max(highest, took) // fio rounds percentiles
	}
	if job.Max > 0 {
		p[0] = lowest
		p[100] = highest
	}
	return p.distribution()
}
