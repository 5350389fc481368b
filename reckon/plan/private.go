package plan

import (
	"encoding/json"
	"maps"
	"slices"
)

// This file keeps secrets out of a run's record: the passwords in users' commands, and the hashes of files that may
// hold some. Whoever has such a hash can test guesses of the secret against it.

// PrivateFile is the file beside the record that has both. Only its owner may read it, and it is never published.
// Users' upload steps exclude it by this name.
const PrivateFile = ".private-hashes.json"

// PrivateSums has the SHA-256 of files by their names, or "" where that is unknown. Its JSON has only the names.
type PrivateSums map[string]string

// MarshalJSON returns the list of names.
func (s PrivateSums) MarshalJSON() ([]byte, error) {
	return json.Marshal(append([]string{}, slices.Sorted(maps.Keys(s))...))
}

// UnmarshalJSON reads a list of names. Their hashes are unknown until Fill.
func (s *PrivateSums) UnmarshalJSON(text []byte) error {
	var names []string
	err := json.Unmarshal(text, &names)
	*s = PrivateSums{}
	for _, name := range names {
		(*s)[name] = ""
	}
	return err
}

// PrivateContent returns the content of File.
func PrivateContent(sums PrivateSums, secrets Secrets) []byte {
	all := map[string]string{}
	maps.Copy(all, sums)
	maps.Copy(all, secrets)
	text, _ := json.Marshal(all) // it has only strings
	return append(text, '\n')
}

// Fill takes the unknown hashes from the content of File. If that is damaged, they stay unknown.
func (s PrivateSums) Fill(content []byte) {
	var stored map[string]string
	_ = json.Unmarshal(content, &stored)
	for name, sum := range s {
		if sum == "" {
			s[name] = stored[name]
		}
	}
}
