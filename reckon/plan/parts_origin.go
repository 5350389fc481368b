package plan

import "github.com/reckon-bench/reckon/reckon/flags"

// An Origin says how a run was requested. It names the run in lists and figures, and does not change what is run.
type Origin struct {
	// Files has the files that flags named, by flag. The plan's flags have their content instead.
	Files map[string]InputFile `json:"files,omitempty"`
	// Inputs has the SHA-256 of each file that planning opened or a flag names, and of each program, by its path.
	Inputs map[string]string `json:"inputs,omitempty"`
	// Withheld has the inputs whose hashes plan.json lacks: those that may hold secrets, and those that are too large.
	// It is nil if there are no inputs at all, and in the files of releases that withheld nothing.
	Withheld PrivateSums `json:"withheld,omitzero"`
	// Masks has the cell's masked arguments. The run uses the same masks, whose numbers tell cells apart.
	Masks []string `json:"masks,omitempty"`
	// Directory is the working directory, if the absolute path of an input was made relative to it.
	Directory string `json:"directory,omitempty"`
	// Cell is true if the run's directory is in that of a matrix.
	Cell bool `json:"cell,omitempty"`
	// Control is true if the run has no fault while others of its matrix do. It meets thresholds on a fault's effects.
	Control bool `json:"control,omitempty"`
	// ReportOnDemand is true if the run's matrix draws its report only if it does not pass.
	ReportOnDemand bool `json:"report_on_demand,omitempty"`
	// Tag is the matrix's --tag.
	Tag string `json:"tag,omitempty"`
	// Aliases has the other names by which the command line or the matrix called flags.
	Aliases flags.TypedAliases `json:"aliases,omitempty"`
	// Warnings are about how the flags were typed, which their recorded values do not show.
	Warnings []string `json:"warnings,omitempty"`
}

// An InputFile is a file that a flag named.
type InputFile struct {
	Name   string `json:"name"`             // as the user wrote it
	SHA256 string `json:"sha256,omitempty"` // absent for a large file, or if it is withheld
}
