package inputfile

import (
	"encoding/json"
	"maps"
	"slices"
)

// PrivateFile is the file beside the record that has the hashes. Only its owner may read it, and it is never published.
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

// Content returns the content of PrivateFile.
func (s PrivateSums) Content() []byte {
	text, _ := json.Marshal(map[string]string(s)) // it has only strings
	return append(text, '\n')
}

// Fill takes the unknown hashes from the content of PrivateFile. If that is damaged, they stay unknown.
func (s PrivateSums) Fill(content []byte) {
	var stored map[string]string
	_ = json.Unmarshal(content, &stored)
	for name, sum := range s {
		if sum == "" {
			s[name] = stored[name]
		}
	}
}
