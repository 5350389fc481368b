package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/term"

	"github.com/reckon-bench/reckon/reckon/flags"
)

// The code in prompt*.go reads and executes typed commands. At a terminal it offers editing, completion and a history.
// Otherwise it reads a script. All interactive commands of reckon use it. With --break-at, lab and simulate open it at
// a [Breakpoint].

// A PromptCommand handles the lines that begin with its name.
type PromptCommand struct {
	Name, Args, Doc string
	Least, Most     int // minimum and maximum number of arguments
	Run             func(ctx context.Context, args []string) error
}

// Rest is the Most of a command whose only argument is the rest of the line, as it was typed.
const Rest = -1

// A Prompt is a set of commands and, optionally, of hosts. A line that begins with a host name runs on that host.
type Prompt struct {
	Name     string          // shown before each line
	Commands []PromptCommand // in the order of help
	Note     string          // printed below the commands in help
	Out      io.Writer       // for help

	Hosts   []string
	HostDoc string
	// AtHost handles lines that do not begin with a command. If it does not know the line either, Do fails.
	AtHost func(ctx context.Context, first, rest string) (known bool, err error)

	// Complete returns the candidates for the word after before, which is never empty. last is the part of that word
	// that has been typed so far.
	Complete func(before []string, last string) []string

	in lineReader // nil until the first line is read
}

// ErrExit ends Serve when a command returns it.
var ErrExit = errors.New("exit")

// Serve passes each line of standard input to do, which usually calls Do. It stops when the input or ctx ends, or when
// do returns ErrExit. Like a shell, it continues after a command fails. failed reports whether a script had a failed or
// interrupted command.
func (p *Prompt) Serve(ctx context.Context, do func(ctx context.Context, line string) error) (failed bool, err error) {
	if p.in == nil {
		if p.in, err = p.openInput(); err != nil {
			return false, err
		}
	}
	script := !term.IsTerminal(int(os.Stdin.Fd()))
	for {
		line, err := nextLine(ctx, p.in)
		switch {
		case err == io.EOF:
			return failed, nil
		case err != nil:
			return failed, err
		}
		err = do(ctx, line)
		switch {
		case errors.Is(err, ErrExit):
			return failed, nil
		case ctx.Err() != nil:
			return script, nil
		case err != nil && script:
			failed = true
			fmt.Fprintf(os.Stderr, "reckon: %s: %v\n", line, err)
		case err != nil:
			fmt.Fprintln(os.Stderr, err)
		}
	}
}

// Close saves the history and restores the terminal.
func (p *Prompt) Close() error {
	if p.in == nil {
		return nil
	}
	return p.in.close()
}

// Do carries out one line. Blank lines and comments (#) do nothing.
func (p *Prompt) Do(ctx context.Context, line string) error {
	line = strings.TrimSpace(line)
	if line == "" || line[0] == '#' {
		return nil
	}
	first, rest := cut(line)
	for _, c := range p.allCommands() {
		if c.Name != first {
			continue
		}
		args, err := c.parseArgs(rest)
		if err != nil {
			return err
		}
		return c.Run(ctx, args)
	}
	if p.AtHost != nil {
		if known, err := p.AtHost(ctx, first, rest); known {
			return err
		}
	}
	err := flags.Suggest("command", first, p.firstWords())
	if len(p.Hosts) > 0 {
		err = fmt.Errorf("%w; to run a program on a host, begin the line with the host's name", err)
	}
	return err
}

// cut returns the first word of the line, and what follows it.
func cut(line string) (first, rest string) {
	if i := strings.IndexAny(line, " \t"); i >= 0 {
		return line[:i], strings.TrimSpace(line[i:])
	}
	return line, ""
}

// parseArgs parses the rest of a line and checks the number of arguments.
func (c PromptCommand) parseArgs(rest string) (args []string, err error) {
	if c.Most == Rest && rest != "" {
		return []string{rest}, nil
	}
	if args, err = splitPromptLine(rest); err != nil {
		return nil, err
	}
	if n := len(args); n < c.Least || n > max(c.Most, 0) {
		return nil, fmt.Errorf("want %s", strings.TrimSpace(c.Name+" "+c.Args))
	}
	return args, nil
}

// splitPromptLine returns the words of a line. A word in double quotes uses Go syntax and may contain any bytes.
func splitPromptLine(line string) (words []string, err error) {
	for line != "" {
		word, rest := cut(line)
		if line[0] == '"' {
			quoted, err := strconv.QuotedPrefix(line)
			if err != nil {
				return nil, fmt.Errorf("%s: the quote has no end, or an escape that Go does not have", line)
			}
			word, _ = strconv.Unquote(quoted) // QuotedPrefix has checked it
			rest = strings.TrimSpace(line[len(quoted):])
		}
		words = append(words, word)
		line = rest
	}
	return words, nil
}

// allCommands returns the commands in the order of help.
func (p *Prompt) allCommands() []PromptCommand {
	return append(slices.Clone(p.Commands), PromptCommand{Name: "help", Doc: "this list", Run: p.help})
}

// firstWords returns what a line may begin with.
func (p *Prompt) firstWords() (all []string) {
	for _, c := range p.allCommands() {
		all = append(all, c.Name)
	}
	return append(all, p.Hosts...)
}

func (p *Prompt) help(context.Context, []string) error {
	w := Table(p.Out)
	for _, c := range p.allCommands() {
		fmt.Fprintf(w, "%s\t%s\n", strings.TrimSpace(c.Name+" "+c.Args), c.Doc)
	}
	if len(p.Hosts) > 0 {
		fmt.Fprintf(w, "HOST COMMAND...\t%s\n", p.HostDoc)
	}
	if err := w.Flush(); err != nil || p.Note == "" {
		return err
	}
	_, err := fmt.Fprintln(p.Out, p.Note)
	return err
}

// Completions returns the completions of the last word of the line. Those that finish the word end with a space.
func (p *Prompt) Completions(line string) (all []string) {
	words := strings.Fields(line)
	if len(words) == 0 || strings.HasSuffix(line, " ") {
		words = append(words, "")
	}
	before := words[:len(words)-1]
	last := words[len(words)-1]
	candidates := p.firstWords()
	if len(before) > 0 {
		candidates = nil
		if p.Complete != nil {
			candidates = p.Complete(before, last)
		}
	}
	for _, c := range candidates {
		if strings.HasPrefix(c, last) {
			if !strings.HasSuffix(c, "=") && !strings.HasSuffix(c, "/") {
				c += " "
			}
			all = append(all, c)
		}
	}
	return all
}
