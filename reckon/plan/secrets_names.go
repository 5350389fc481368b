package plan

import (
	"regexp"
	"strings"
)

// This file has all names and forms that mark a secret in a command. Case does not matter in a name.
const (
	secretEnds  = `password|passwd|passphrase|secret|token|key|secret[_-]?key[_-]?base|dbpass|pgpass`
	secretWords = `pass|pwd` // they end a name only as a word of their own, unlike in "bypass"
	authSchemes = `bearer|basic|token`

	// The key of these is a name, unless it has minKeyBytes, as generated keys do.
	harmlessKeys = `shard|sort|election|cache|partition`
	minKeyBytes  = 20

	// Common Compose files have these settings, which only look like secrets.
	harmlessSettings = `initial.cluster.token|allow.empty.password|random.root.password`

	secretName = `(?:[\w.-]*(?:` + secretEnds + `)|(?:[\w.-]*[_.-]|\b)(?:` + secretWords + `))`
)

var (
	// leadPattern matches what precedes a secret: NAME=, the name of a header or of a JSON field, a flag, or a user.
	leadPattern = regexp.MustCompile(`(?i)` + secretName + `(?:=|:[ \t]+|\\?":[ \t]*)` +
		`|\B-` + secretName + `[ \t]+` +
		`|(?:\B--?u(?:ser)?[= \t]+|\w+_user=)["']?[^\s:"']*:` +
		`|[\w-]*authorization(?:[\\"']*[=:][ \t\\"']*(?:` + authSchemes + `)[ \t]+|:[ \t]*)` +
		`|(?-i:\bBearer +)`)

	// clientPatterns match a database's client up to its password. The group is the flag.
	clientPatterns = []*regexp.Regexp{
		regexp.MustCompile(`\b(?:mysql|mariadb)(?:-?admin|-?dump| +-[hu])[^;|&]*?\s(-p)`),
		regexp.MustCompile(`\b(?:redis|valkey)-cli\b[^;|&]*?\s(-a[ \t]+)`),
	}

	// addressPatterns match a URL, and a data source of Go's MySQL driver. The group is the password.
	addressPatterns = []*regexp.Regexp{
		regexp.MustCompile(`\w+://[^\s:/"']*:([^\s/"']+)@`),
		regexp.MustCompile(`[\w.-]+:([^\s/"'][^\s"']*)@(?:(?:tcp|unix)\w*\(|/)`),
	}

	// etcdFlagPattern matches what precedes the secret in --etcd-flag. etcd's tokens and keys are names and files.
	etcdFlagPattern = regexp.MustCompile(`[\w-]*password=`)

	harmlessKey     = regexp.MustCompile(`(?i)^(?:(.*)[^a-z])?(?:` + harmlessKeys + `)[_.-]?key\W*$`)
	secretPart      = regexp.MustCompile(`(?i)private|` + secretEnds)
	numericUser     = regexp.MustCompile(`(?i)(?:-u|user)[= \t]+["']?\d+:\d+$`)
	harmlessSetting = regexp.MustCompile(`(?i)(?:` + harmlessSettings + `)\W*$`)
)

// isHarmless reports whether the value is no secret, despite what precedes it. A mask stays one, because a stored
// run may have it.
func (s secret) isHarmless() bool {
	if s.isMask() {
		return false
	}
	if m := harmlessKey.FindStringSubmatch(s.lead); m != nil {
		return len(s.value) < minKeyBytes && !secretPart.MatchString(m[1])
	}
	isURL := strings.HasSuffix(s.lead, ":") && strings.HasPrefix(s.value, "//") // as in -u http://host
	return isURL || numericUser.MatchString(s.lead+s.value)
}
