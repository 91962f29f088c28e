// Package access maps the keys of a secure node's peers to members, and enforces their permissions.
//
// A [Policy] is an immutable snapshot of the members and rules of a keyring or roster. A [Guard]
// belongs to one node, tracks the key of each peer, and applies the current policy. Layers obtain it
// from hooks.Guard, and call [Guard.Check]. A node without security has a nil guard, which allows
// everything.
package access
