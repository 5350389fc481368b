package flags

import (
	"regexp"
	"strings"
)

// token matches a comment, a field or a separator. A value may have spaces if it is quoted: netem="delay 80ms".
var token = regexp.MustCompile(`#.*|[^\s\pZ=;]+=(?:"[^"]*"|'[^']*')|[^\s\pZ;]+|[;\n]`)

var lineBreaks = strings.NewReplacer("\r\n", "\n", "\r", "\n")

// TimelineTokens returns the comments, fields and separators. A separator is ";", or "\n" for any line break.
func TimelineTokens(text string) []string { return token.FindAllString(lineBreaks.Replace(text), -1) }

// IsComment reports whether the token is a comment.
func IsComment(token string) bool { return strings.HasPrefix(token, "#") }

// WithoutComments returns the part of a value of --faults that takes effect. A file's name or YAML stays as it is.
func WithoutComments(value string) string {
	if !strings.Contains(value, "#") || !strings.ContainsAny(value, "=;") || strings.IndexAny(value, "[{") == 0 {
		return value
	}
	kept := token.ReplaceAllStringFunc(lineBreaks.Replace(value), func(token string) string {
		if IsComment(token) {
			return ""
		}
		return token
	})
	return strings.Trim(kept, "; \t\n")
}
