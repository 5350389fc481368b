package results

import "strings"

// ShellJoin returns the arguments as a line that a POSIX shell splits into the same arguments. Of a flag, it quotes
// only the value.
func ShellJoin(args ...string) string {
	words := make([]string, len(args))
	for i, arg := range args {
		name, value, hasValue := strings.Cut(arg, "=")
		if hasValue && strings.HasPrefix(name, "--") {
			words[i] = Quote(name) + "=" + Quote(value)
		} else {
			words[i] = Quote(arg)
		}
	}
	return strings.Join(words, " ")
}

// Quote quotes a word for a POSIX shell if necessary.
func Quote(s string) string {
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_./:=,@%+"
	isSpecial := func(r rune) bool { return !strings.ContainsRune(plain, r) }
	if s != "" && !strings.ContainsFunc(s, isSpecial) {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}

var withoutQuotes = strings.NewReplacer(`'\''`, "", "'", "")

// IsSameCommand reports whether two stored command lines differ only in their quotes, as those of releases do.
func IsSameCommand(a, b string) bool { return withoutQuotes.Replace(a) == withoutQuotes.Replace(b) }
