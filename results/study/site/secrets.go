package site

import (
	"regexp"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

// redactLogRows masks the secrets in those lines of a report's logs that a program printed.
func redactLogRows(page string, filter *plan.SecretFilter) string {
	return replaceGroups(logRow, page, func(m []string) string {
		if m[2] == results.LogReckon {
			return m[0]
		}
		return m[1] + filter.Redact(m[3]) + "</div>"
	})
}

// quotationStart matches where earlier releases began to quote a store or its client: its last words, the error of an
// operation, or a string in Go's quotes.
const quotationStart = `(?:, after: |it last printed:|the given settings: |exit status \d+: |"error":"|printed \x60` +
	`| \\"| &#34;| &quot;)`

// These match a quotation up to the end of the string, element or lines that have it.
var (
	quotedInJSON   = regexp.MustCompile(quotationStart + `(?:[^"\\]|\\.)*`)
	quotedInMarkup = regexp.MustCompile(quotationStart + `(?:[^"<\\]|\\.)*`)
	quotedInText   = regexp.MustCompile(`(?:` + quotationStart + `| ").*(?:\n    .*)*`)
)

// redactText masks the secrets in a file with that extension. A plain word without its name is masked only in
// quotations, because elsewhere it is reckon's own.
func redactText(text, extension string, filter *plan.SecretFilter) string {
	quoted := quotedInText
	switch extension {
	case ".log": // it may quote a command, or the name of a cell's directory
		return filter.HideAll(text)
	case ".json", ".jsonl":
		quoted = quotedInJSON
	case ".html", ".svg":
		quoted = quotedInMarkup
		text = redactLogRows(text, filter)
	}
	return quoted.ReplaceAllStringFunc(filter.RedactResult(text), filter.Redact)
}
