package access

// Members returns the members, in no particular order. p must not be nil.
func (p *Policy) Members() (members []Member) {
	for _, m := range p.members {
		members = append(members, m.Member)
	}
	return members
}
