// Package access maps the keys of a secure node's peers to members, and enforces their permissions.
//
// A [Policy] is an immutable snapshot of the members and rules of a keyring or roster. A [Guard]
// belongs to one node, tracks the key of each peer, and applies the current policy. Layers obtain it
// from hooks.Guard, and call [Guard.Check]. A node without security has a nil guard, which allows
// everything.
//
// A [KeyringFile] reads the list of keys that Security.Allow refers to, whenever it changes.
//
// [KnownPeers] binds each node ID to the first key that uses it (trust on first use), and keeps those
// bindings in the file of Security.Known.
//
// A [ServiceChecker] applies the rules of a roster to service names.
// A rule for a service also covers its endpoints. The library's own services need no rule, because their
// layers check their own verbs.
package access
