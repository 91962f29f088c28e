package story

// partitionsOf groups nodes into partitions. It repeatedly takes the node that is cut off from the most
// others, together with the nodes that it sees. Its work is quadratic, even if each node is alone.
func partitionsOf(nodes []*node, areApart func(a, b *node) bool) (parts [][]*node) {
	cutOff := make(map[*node]int, len(nodes)) // from how many of the remaining nodes
	countApart := func(n *node, others []*node) (count int) {
		for _, other := range others {
			if areApart(n, other) {
				count++
			}
		}
		return count
	}
	for _, n := range nodes {
		cutOff[n] = countApart(n, nodes)
	}
	for len(nodes) > 0 {
		first := nodes[0]
		for _, n := range nodes {
			if cutOff[n] > cutOff[first] {
				first = n
			}
		}
		var near, far []*node
		for _, n := range nodes {
			if areApart(first, n) {
				far = append(far, n)
			} else {
				near = append(near, n)
			}
		}
		for _, n := range far {
			cutOff[n] -= countApart(n, near)
		}
		parts = append(parts, near)
		nodes = far
	}
	return parts
}
