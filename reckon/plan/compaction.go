package plan

import "github.com/reckon-bench/reckon/reckon"

// CollectsDuringLoad reports whether a real run collects the store's changes from all members while they happen,
// because the run or an application may compact them. A rebuilt cluster reuses revisions, so it is asked afterwards.
func (p *Plan) CollectsDuringLoad() bool {
	_, canFollow := p.System.(reckon.CompactedByClients)
	return p.Forgets() || (p.Setting.HasApp && canFollow && !p.Salvages())
}
