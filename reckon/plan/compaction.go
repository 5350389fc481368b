package plan

// CollectsDuringLoad reports whether a real run collects the store's changes from all members while they happen,
// because the run or an application may compact them. A rebuilt cluster reuses revisions, so it is asked afterwards.
func (p *Plan) CollectsDuringLoad() bool {
	return p.DiscardsHistory() || (p.Setting.HasApp && p.Compactor() != nil && !p.Salvages())
}
