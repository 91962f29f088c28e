package story

// mayConnect reports whether a and b are expected to connect. Two leaves never do.
func mayConnect(a, b *node) bool {
	bothLeaves := a.leaf && b.leaf
	return a != b && !bothLeaves
}

// countWitnesses sets the number of trusted nodes that could see each node.
func (s *Story) countWitnesses(trusted map[*node]bool) {
	var leaves, others int
	for _, n := range s.order {
		switch {
		case trusted[n] && n.leaf:
			leaves++
		case trusted[n]:
			others++
		}
	}
	for _, n := range s.order {
		switch {
		case n.leaf:
			n.of = others
		case trusted[n]:
			n.of = leaves + others - 1
		default:
			n.of = leaves + others
		}
	}
}
