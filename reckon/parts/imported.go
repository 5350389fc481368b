package parts

import (
	"maps"
	"slices"
	"strings"
)

// flagImporter is a system with a flag that names a file of other flags, as --etcd-config does.
type flagImporter interface {
	// ImportFlags returns the system's name and all flags, with those of the file in place of that flag. The flags
	// are nil if no file was given.
	ImportFlags(given map[string][]string) (system string, all map[string][]string, notes []string, err error)
}

// assembleImported is assemble with the flags that the system reads from a file. They count as given, so a record
// has them, and nothing reads the file again.
func assembleImported(w Words, given Flags) (Parts, error) {
	p, err := assemble(w, given, slices.Sorted(maps.Keys(given)))
	importer, ok := p.System.(flagImporter)
	if err != nil || !ok {
		return p, err
	}
	system, all, notes, err := importer.ImportFlags(given)
	if err != nil || all == nil {
		return p, err
	}
	if _, argument, ok := strings.Cut(w.System, "@"); ok {
		system += "@" + argument
	}
	w.System = system
	p, err = assemble(w, all, slices.Sorted(maps.Keys(all)))
	p.ImportNotes = notes
	return p, err
}
