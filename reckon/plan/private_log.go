package plan

import "regexp"

// What a user's application prints may have any secret. It goes to private logs, which results name and never quote.

// PrivateSuffix marks the files that are never published. They all match *.private*, as PrivateFile does.
const PrivateSuffix = ".private"

// FaultLog is the source of what the commands of reckon observe print.
const FaultLog = "fault"

// PrivateLog returns the name by which a recorder opens the private log of a source, such as "app-c1".
func PrivateLog(source string) string { return source + PrivateSuffix }

// SeeLog returns the words by which a result names the source's private log.
func SeeLog(source string) string { return "see logs/" + PrivateLog(source) + ".log" }

var seeLogPattern = regexp.MustCompile(`see logs/([^\s/]+)` + regexp.QuoteMeta(PrivateSuffix+".log"))

// NamedLogs returns the sources of the private logs that the text names with SeeLog.
func NamedLogs(text string) (sources []string) {
	for _, m := range seeLogPattern.FindAllStringSubmatch(text, -1) {
		sources = append(sources, m[1])
	}
	return sources
}
