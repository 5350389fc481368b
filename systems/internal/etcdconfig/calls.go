package etcdconfig

import (
	"math"
	"regexp"
	"slices"
	"strings"
)

// maxCalls bounds how often a function is read, because calls within functions multiply.
const maxCalls = 10

var (
	// functionHeader matches the beginning of a command that defines a shell function.
	functionHeader = regexp.MustCompile(`^(?:function ([\w:.-]+)|([\w:.-]+) ?\(\))`)
	// mentionOnly matches the programs that do not run their arguments, or not at once.
	mentionOnly = regexp.MustCompile(`^(echo|printf|trap|export)$`)
)

// noStart is the position of the topmost start among commands that have none.
const noStart = math.MaxInt

// A step is a command of a script.
type step struct {
	words    []string
	position int // in the text, counted in commands
	// scope is the position of the topmost start of the call to which the step belongs, or 0. The step's variables do
	// not reach starts above that, because the call may run in a subshell.
	scope int
	// definitionOf is set if the step stands where a function without a visible call is defined. It may never run.
	definitionOf *function
}

// A function is a shell function. Its body includes its header and its braces.
type function struct {
	body      []step
	calls     int
	isRunning bool
}

// A callOrder collects the commands of a script in the order in which they run.
type callOrder struct {
	mayStart  func([]string) bool
	functions map[string]*function
	steps     []step
}

// inCallOrder moves the commands of each function to its calls. Only the first call starts members. A function without
// a visible call comes last, as a branch of its own, because a command such as "$@" may call it. If no
// function up to it starts a member, its variables also count where it is defined.
func inCallOrder(commands [][]string, mayStart func([]string) bool) []step {
	o := callOrder{mayStart: mayStart, functions: map[string]*function{}}
	var defined []*function
	hasStart := false // in a function so far
	for i := 0; i < len(commands); {
		header := functionHeader.FindStringSubmatch(strings.Join(commands[i], " "))
		if header == nil || !opensBody(commands[i:]) {
			o.run(step{words: commands[i], position: i}, false)
			i++
			continue
		}
		name := header[1] + header[2]
		if o.functions[name] == nil {
			o.functions[name] = &function{}
			defined = append(defined, o.functions[name])
		}
		f, body := o.functions[name], commands[i:i+functionLength(commands[i:])]
		hasStart = hasStart || slices.ContainsFunc(body, mayStart)
		for _, words := range body {
			f.body = append(f.body, step{words: words, position: i})
			if !hasStart {
				o.steps = append(o.steps, step{words: words, position: i, definitionOf: f})
			}
			i++
		}
	}
	o.steps = slices.DeleteFunc(o.steps, func(s step) bool { return s.definitionOf != nil && s.definitionOf.calls > 0 })
	for _, f := range slices.Concat(o.outermost(defined), defined) {
		if f.calls == 0 {
			o.steps = append(o.steps, step{words: []string{"else"}})
			o.call(f)
		}
	}
	return o.steps
}

func opensBrace(word string) bool { return word == "{" || strings.HasSuffix(word, "(){") }

// opensBody reports whether a brace follows the header with which the commands begin.
func opensBody(commands [][]string) bool {
	return slices.ContainsFunc(commands[0], opensBrace) || (len(commands) > 1 && slices.Index(commands[1], "{") == 0)
}

// functionLength returns how many of the commands belong to the function that the first one defines.
func functionLength(commands [][]string) int {
	depth := 0
	for i, words := range commands {
		if slices.ContainsFunc(words, opensBrace) {
			depth++
		}
		if slices.Contains(words, "}") {
			if depth--; depth <= 0 {
				return i + 1
			}
		}
	}
	return len(commands)
}

// run adds the step and its calls, and returns the position of the topmost start among them.
func (o *callOrder) run(s step, isRepeat bool) (top int) {
	top = noStart
	isStart, at := o.mayStart(s.words), len(o.steps)
	if isRepeat && (isStart || scriptIndex(s.words) >= 0) { // nested scripts would multiply
		s.words = nil
	} else if isStart {
		top = s.position
	}
	o.steps = append(o.steps, s)
	for _, f := range o.callees(s.words) {
		top = min(top, o.call(f))
	}
	if top != noStart {
		o.steps[at].scope = top
	}
	return top
}

// call adds the function's steps, and returns the position of the topmost start among them.
func (o *callOrder) call(f *function) (top int) {
	top = noStart
	if f.isRunning || f.calls == maxCalls {
		return top
	}
	f.calls++
	f.isRunning = true
	var own []int
	for _, s := range f.body {
		own = append(own, len(o.steps))
		top = min(top, o.run(s, f.calls > 1))
	}
	f.isRunning = false
	for _, i := range own {
		if top != noStart && o.steps[i].scope == 0 {
			o.steps[i].scope = top
		}
	}
	return top
}

// callees returns the functions that the command names, also as the argument of a program such as retry.
func (o *callOrder) callees(words []string) (all []*function) {
	if len(words) == 0 || mentionOnly.MatchString(words[0]) {
		return nil
	}
	if o.mayStart(words) { // the arguments are etcd's
		words = words[:1]
	}
	for _, word := range words {
		name := strings.TrimRight(word[strings.LastIndex(word, "(")+1:], ");&")
		if f := o.functions[name]; f != nil {
			all = append(all, f)
		}
	}
	return all
}

// outermost returns the functions that no other function calls.
func (o *callOrder) outermost(functions []*function) []*function {
	isCalled := map[*function]bool{}
	for _, f := range functions {
		for _, s := range f.body {
			for _, callee := range o.callees(s.words) {
				isCalled[callee] = isCalled[callee] || callee != f
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(functions), func(f *function) bool { return isCalled[f] })
}
