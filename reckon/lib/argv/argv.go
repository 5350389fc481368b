// Package argv splits a command line that no shell runs, such as the ExecStart of a systemd unit.
package argv

import (
	"errors"
	"strings"

	"mvdan.cc/sh/v3/shell"
)

// operators are the characters, other than quotes and backslashes, that mean something to a shell's parser.
const operators = "|&;<>()$`#"

// hide replaces each operator by one of Unicode's noncharacters, which are reserved for such internal use. restore
// undoes that.
var hide, restore = func() (*strings.Replacer, *strings.Replacer) {
	const firstNoncharacter = '\uFDD0'
	var there, back []string
	for i, r := range operators {
		standIn := string(firstNoncharacter + rune(i))
		there = append(there, string(r), standIn)
		back = append(back, standIn, string(r))
	}
	return strings.NewReplacer(there...), strings.NewReplacer(back...)
}()

// Split returns the arguments of the line. Quotes and backslashes work as in a shell, and all other characters are
// plain text: nothing is expanded, and there are no pipes, redirections or comments. Bytes that are not UTF-8 become
// U+FFFD. The only error is a quote that is not closed.
func Split(line string) ([]string, error) {
	args, err := shell.Split(hide.Replace(strings.ToValidUTF8(line, "\uFFFD")))
	if err != nil { // its text may quote a password
		return nil, errors.New("a quote is not closed")
	}
	for i, arg := range args {
		args[i] = restore.Replace(arg)
	}
	return args, nil
}
