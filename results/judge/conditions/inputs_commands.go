package conditions

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/argv"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

// CommandFiles are the files that the user's commands name, as they were before a run.
type CommandFiles map[string]os.FileInfo

// AddCommandFiles adds to the prepared plan's origin every existing file that a command of its store, clients or
// application names. All but the programs may hold secrets. Only the run shows which of them are outputs, so call
// ForgetWritten after it.
func AddCommandFiles(p *plan.Plan) CommandFiles {
	var programs []string
	if found := p.Prepared; found != nil && found.Root == "" && strings.HasPrefix(found.Path, absolute(".")+"/") {
		programs = append(programs, found.Path) // Prepared has only its absolute path
	}
	for _, command := range userCommands(p) {
		programs = append(programs, programNames(command)...)
	}
	isProgram := map[string]bool{}
	for _, name := range programs {
		isProgram[absolute(name)] = true
	}
	names := slices.DeleteFunc(NamesInCommands(p), func(name string) bool { return isProgram[absolute(name)] })
	files := CommandFiles{}
	for _, name := range RecordInputs(&p.Origin, programs, names) {
		if info, err := os.Stat(name); err == nil {
			files[name] = info
		}
	}
	return files
}

// NamesInCommands returns all that may be the name of a file in the commands of the plan's store, clients or
// application.
func NamesInCommands(p *plan.Plan) (names []string) {
	for _, command := range userCommands(p) {
		names = append(names, namesInCommand(command)...)
	}
	return names
}

// ForgetWritten removes from the run's plan.json the files that were written meanwhile, such as logs.
func (files CommandFiles) ForgetWritten(dir *results.Dir, run results.PlanFile) error {
	run.Origin.Inputs = maps.Clone(run.Origin.Inputs)
	run.Origin.Withheld = maps.Clone(run.Origin.Withheld)
	anyWritten := false
	for name, before := range files {
		after, err := os.Stat(name)
		if err != nil || after.Size() != before.Size() || !after.ModTime().Equal(before.ModTime()) {
			delete(run.Origin.Inputs, name)
			delete(run.Origin.Withheld, name)
			anyWritten = true
		}
	}
	if !anyWritten {
		return nil
	}
	return dir.WritePlan(run)
}

// userCommands returns the commands of the plan that the user wrote.
func userCommands(p *plan.Plan) (all [][]string) {
	if p.Options.ClientCmd != "" {
		for id := range p.Setting.Clients {
			all = append(all, []string{plan.FillClientCmd(p.Options.ClientCmd, nil, id)})
		}
	}
	if runner, ok := p.System.(plan.CommandRunner); ok {
		all = append(all, runner.UserCommands(p.Members)...)
	}
	for _, w := range p.Workloads {
		if runner, ok := w.Value.(plan.CommandRunner); ok {
			all = append(all, runner.UserCommands(p.Members)...)
		}
	}
	return all
}

// shellWord matches a word of a shell's line, with its quotes.
var shellWord = regexp.MustCompile(`(?:"[^"]*"|'[^']*'|\\.|[^\s;&|<>()])+`)

// programNames returns what may be the file of the command's program.
func programNames(args []string) (names []string) {
	if program, err := exec.LookPath(shellWord.FindString(strings.Join(args, " "))); err == nil {
		names = append(names, program)
	}
	return append(names, args[:min(1, len(args))]...)
}

// namesInCommand returns all that may be the name of a file in the command.
func namesInCommand(args []string) (names []string) {
	for _, arg := range args {
		names = append(names, namesInArgument(arg)...)
	}
	return append(names, belowDirectories(names)...)
}

// belowDirectories returns each relative name below each directory among the names, as in cd store && python3 main.py.
func belowDirectories(names []string) (paths []string) {
	for _, dir := range slices.Compact(slices.Sorted(slices.Values(names))) {
		if info, err := os.Stat(dir); err != nil || !info.IsDir() {
			continue
		}
		for _, name := range names {
			if !filepath.IsAbs(name) {
				paths = append(paths, filepath.Join(dir, name))
			}
		}
	}
	return paths
}

// namesInArgument returns the argument, its parts as in --jars=a.jar:b.jar, and the same of each word that a shell
// would find in it. The target of a redirection of output is left out.
func namesInArgument(arg string) []string {
	names := append(strings.FieldsFunc(arg, func(r rune) bool { return strings.ContainsRune("=,:", r) }), arg)
	for _, at := range shellWord.FindAllStringIndex(arg, -1) {
		if strings.HasSuffix(strings.TrimRight(arg[:at[0]], " \t&|"), ">") {
			continue
		}
		word := arg[at[0]:at[1]]
		if unquoted, err := argv.Split(word); err == nil && len(unquoted) == 1 {
			word = unquoted[0]
		}
		if len(word) < len(arg) {
			names = append(names, namesInArgument(word)...)
		}
	}
	return names
}
