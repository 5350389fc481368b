package overhead

import (
	"bytes"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// A usage is what processes have used so far.
type usage struct {
	cpu    time.Duration
	waited time.Duration // for a core, by threads that were ready to run
	turns  float64       // times that a thread got one
	memory float64       // resident now, in bytes
}

// plus returns the usage with so many times another.
func (u usage) plus(times float64, o usage) usage {
	part := func(d time.Duration) time.Duration { return time.Duration(times * float64(d)) }
	return usage{u.cpu + part(o.cpu), u.waited + part(o.waited), u.turns + times*o.turns, u.memory + times*o.memory}
}

// A sample is the usage of every process of the tree at one instant, by the process's name.
type sample struct {
	at time.Time
	by map[string]usage
}

// A meter samples the processes until it is stopped. It sees the whole PID namespace, which is
// this benchmark's own.
type meter struct {
	stop    chan struct{}
	done    sync.WaitGroup
	samples []sample
}

const sampleEvery = 250 * time.Millisecond

func startMeter() *meter {
	m := &meter{stop: make(chan struct{})}
	m.done.Go(func() {
		ticks := time.NewTicker(sampleEvery)
		defer ticks.Stop()
		for {
			m.samples = append(m.samples, readProcesses())
			select {
			case <-ticks.C:
			case <-m.stop:
				return
			}
		}
	})
	return m
}

// end takes the last sample.
func (m *meter) end() {
	close(m.stop)
	m.done.Wait()
	m.samples = append(m.samples, readProcesses())
}

// between returns what each process used from one instant to another, and the most memory that it
// had in that time.
func (m *meter) between(from, to time.Time) map[string]usage {
	used := map[string]usage{}
	first := m.at(from)
	last := m.at(to)
	for name, u := range last {
		u = u.plus(-1, first[name])
		u.memory = last[name].memory
		for _, s := range m.samples {
			if !s.at.Before(from) && !s.at.After(to) {
				u.memory = max(u.memory, s.by[name].memory)
			}
		}
		used[name] = u
	}
	return used
}

// at interpolates between the samples before and after the instant. Of a process that has ended by the
// second one, it returns the first.
func (m *meter) at(t time.Time) map[string]usage {
	i, _ := slices.BinarySearchFunc(m.samples, t, func(s sample, t time.Time) int { return s.at.Compare(t) })
	if i == 0 || i == len(m.samples) {
		return m.samples[min(i, len(m.samples)-1)].by
	}
	before := m.samples[i-1]
	after := m.samples[i]
	share := float64(t.Sub(before.at)) / float64(after.at.Sub(before.at))
	between := maps.Clone(before.by)
	for name, b := range after.by {
		a := before.by[name]
		u := a.plus(share, b.plus(-1, a))
		u.memory = b.memory
		between[name] = u
	}
	return between
}

func readProcesses() sample {
	s := sample{at: time.Now(), by: map[string]usage{}}
	dirs, _ := filepath.Glob("/proc/[0-9]*")
	for _, dir := range dirs {
		if filepath.Base(dir) == strconv.Itoa(os.Getpid()) {
			continue
		}
		name, u, ok := readProcess(dir)
		if !ok {
			continue // it has ended
		}
		s.by[name] = s.by[name].plus(1, u)
	}
	return s
}

const tick = time.Second / 100 // USER_HZ, in which the kernel counts for programs

// readProcess reads one process. Its name is that of its role, which is in argv[0].
func readProcess(dir string) (name string, u usage, ok bool) {
	line, _ := os.ReadFile(dir + "/cmdline")
	stat, err := os.ReadFile(dir + "/stat")
	end := bytes.LastIndexByte(stat, ')')
	if err != nil || len(line) == 0 || end < 0 {
		return "", usage{}, false
	}
	argv0, _, _ := strings.Cut(string(line), "\x00")
	number := func(s string) float64 { x, _ := strconv.ParseFloat(s, 64); return x }
	const utime, stime, rss = 11, 12, 21 // of the fields behind the name; proc(5) counts from 1
	fields := strings.Fields(string(stat[end+1:]))
	u.cpu = time.Duration(number(fields[utime])+number(fields[stime])) * tick
	u.memory = number(fields[rss]) * float64(os.Getpagesize())
	threads, _ := filepath.Glob(dir + "/task/*/schedstat")
	for _, thread := range threads {
		line, _ := os.ReadFile(thread)
		if fields := strings.Fields(string(line)); len(fields) == 3 { // ran, waited, turns
			u.waited, u.turns = u.waited+time.Duration(number(fields[1])), u.turns+number(fields[2])
		}
	}
	return filepath.Base(argv0), u, true
}
