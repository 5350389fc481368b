package app

import (
	"fmt"
	"os"
	"regexp"
	"slices"

	"github.com/reckon-bench/reckon/reckon"
)

// A reference is a leading NAME=$OTHER in a command. It passes a secret to an application in an image, which inherits
// no variables. Its value is read only when a process starts, so that nothing records it.

// referenceMark is a noncharacter of Unicode. It stands for the $ of a reference, unlike a $ in single quotes.
const referenceMark = "\uFDD2"

var referencePattern = regexp.MustCompile(`^(\w+)=` + referenceMark + `(?:([A-Za-z_]\w*)|\{([A-Za-z_]\w*)\})$`)

// parseReference returns the name that a reference sets, and that of the variable from which it takes its value.
func parseReference(variable string) (name, source string, ok bool) {
	m := referencePattern.FindStringSubmatch(variable)
	if m == nil {
		return "", "", false
	}
	return m[1], m[2] + m[3], true
}

// checkReferences returns an error if a reference names a variable that reckon's environment lacks.
func checkReferences(env []string) error {
	for _, variable := range env {
		name, source, isReference := parseReference(variable)
		if _, isSet := os.LookupEnv(source); isReference && !isSet {
			return fmt.Errorf("%s=$%s: %s is not set in reckon's environment; export it, or write %[1]s='$%[2]s' "+
				"to pass that text", name, source, source)
		}
	}
	return nil
}

// resolveReferences returns the command with the values of its references. Replace placeholders first, because a value
// may look like one.
func resolveReferences(c reckon.Command) reckon.Command {
	c.Env = slices.Clone(c.Env)
	for i, variable := range c.Env {
		if name, source, isReference := parseReference(variable); isReference {
			c.Env[i] = name + "=" + os.Getenv(source)
		}
	}
	return c
}
