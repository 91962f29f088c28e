package access

// OwnRefusal is like CheckOwn, but never waits. It serves a node whose action is under way.
func (g *Guard) OwnRefusal(verb Verb, object string) error {
	self := g.Self()
	if g.Allows(self.Key, verb, object) {
		return nil
	}
	return &Refusal{self.String(), verb, object}
}

// CountAllowed returns how many members may do verb with object.
func (p *Policy) CountAllowed(verb Verb, object string) int {
	if p == nil {
		return 0
	}
	count := 0
	for key := range p.members {
		if p.Allows(key, verb, object) {
			count++
		}
	}
	return count
}
