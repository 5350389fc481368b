package plan

// applyBlock reads --block, if it is given.
func (p *Plan) applyBlock() (err error) {
	if p.Options.Block == "" {
		return nil
	}
	if p.block, err = parseBlock(p.Options.Block, p.Setting.Nodes); err != nil {
		return err
	}
	if leader := p.Leader(); leader != "" {
		p.block.Leaders = []string{leader}
	}
	p.Setting.WorkerSeed = p.block.WorkerSeed()
	if s, ok := p.System.(StandInChooser); ok {
		s.ChooseStandIns(p.block.Leader(), p.block.FaultSeed())
	}
	return nil
}

// blockOrder returns Setting.DrawOrder for one fault. draws counts the choices of all faults by role, so that two
// faults do not always share their target.
func (p *Plan) blockOrder(draws map[string]int) func(role string) (random, followers []string) {
	delete(draws, "leader") // an earlier fault on the leader must not change which follower this one cuts it from
	return func(role string) (random, followers []string) {
		draws[role]++
		return p.block.Order(draws[role] - 1)
	}
}
