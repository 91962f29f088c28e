package access

// OwnRefusal is like CheckOwn, but never waits. Use it to recheck an action that is in progress.
func (g *Guard) OwnRefusal(verb Verb, object string) error {
	self := g.Self()
	if g.Allows(self.Key, verb, object) {
		return nil
	}
	return &Refusal{self.String(), verb, object}
}

// CountAllowed returns the number of members that may perform verb on object.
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
