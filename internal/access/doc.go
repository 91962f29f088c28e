// Package access answers two questions about the peers of a secure node: who is this, and
// may it do that?
//
// A [Policy] has the members and rules of a keyring or a roster at one moment. A [Guard]
// belongs to one node, knows the key of each peer, and applies the current policy. Layers
// get it from [Of], and ask [Guard.Check]. A node without security has a nil guard, which
// allows everything.
package access
