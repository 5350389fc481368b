package main

import (
	"fmt"
	"os"
	"regexp"
)

// fillPage replaces the text between <!-- NAME --> and the next <!-- end --> with sections[NAME], for each name. If the
// file lacks one of the sections, fillPage returns an error and writes nothing.
func fillPage(path string, sections map[string]string) error {
	b, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	text := string(b)
	for name, content := range sections {
		start := "<!-- " + name + " -->\n"
		end := "<!-- end -->"
		section := regexp.MustCompile("(?s)" + regexp.QuoteMeta(start) + ".*?" + end)
		if !section.MatchString(text) {
			return fmt.Errorf("%s has no section <!-- %s -->", path, name)
		}
		text = section.ReplaceAllLiteralString(text, start+content+end)
	}
	return os.WriteFile(path, []byte(text), 0o644)
}
