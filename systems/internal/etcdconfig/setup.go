package etcdconfig

import (
	"regexp"
	"slices"
	"strings"
)

var (
	// branchStart matches the first word of another branch of an if or a case.
	branchStart = regexp.MustCompile(`^(else|elif|[^()]+\))$`)
	killProgram = regexp.MustCompile(`(^|/)(p?kill|killall)$`)
	// otherSignal matches the arguments of a kill whose signal does not end etcd.
	otherSignal = regexp.MustCompile(`(?i)(^| )(-|-s |--signal[= ])(SIG)?(0|HUP|USR[12]|STOP|CONT)( |$)`)
	// etcdProcess matches an argument of a kill that stands for the shell's job, or for etcd by its name.
	etcdProcess = regexp.MustCompile(`^(%[1%+]?|\$\(jobs|(.*/)?etcd(\.pid)?[)\x60]?)$`)
	// stopHelper matches a function of another file that stops etcd, such as Bitnami's etcd_stop.
	stopHelper = regexp.MustCompile(`^(etcd_stop|stop_etcd)$`)
)

// isSetupFor reports whether p, which the script has stopped, only prepared the member that starts next.
func (p *parser) isSetupFor(next *parser) bool {
	c := p.config()
	hasSameData := c.Value("data-dir") != "" && c.Value("data-dir") == next.config().Value("data-dir")
	return len(c.Others) == 0 && (c.Value("name") == "" || hasSameData)
}

// stopsEtcd reports whether the commands that follow a start end its process, in the branch that has the start.
func stopsEtcd(steps []step) bool {
	holdsPID := map[string]bool{"!": true} // variables and files
	jobs := 0                              // the first is etcd
	isEtcd := func(word string) bool { return etcdProcess.MatchString(word) || holdsPID[strings.Trim(word, "${})`")] }
	for i, s := range steps {
		words := s.words
		if len(words) == 0 || s.definitionOf != nil {
			continue
		}
		last := words[len(words)-1]
		if name, ok := strings.CutSuffix(last, "=$!"); ok {
			holdsPID[name] = holdsPID["!"]
		} else if words[0] == "echo" && slices.Contains(words, "$!") {
			holdsPID[strings.TrimLeft(last, ">")] = holdsPID["!"]
		} else if words[0] == "&" {
			jobs++
			holdsPID["!"] = jobs == 1
		}
		at := slices.IndexFunc(words, killProgram.MatchString)
		isKill := at >= 0 && slices.ContainsFunc(words[at+1:], isEtcd) &&
			!otherSignal.MatchString(strings.Join(words[at+1:], " "))
		isStop := !mentionOnly.MatchString(words[0]) && (isKill || slices.ContainsFunc(words, stopHelper.MatchString))
		handlesError := i+1 < len(steps) && slices.Index(steps[i+1].words, "exit") == 0
		switch {
		case branchStart.MatchString(words[0]):
			return false
		case isStop && !handlesError:
			return true
		}
	}
	return false
}
