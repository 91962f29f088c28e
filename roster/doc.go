// Package roster secures a mesh with a signed membership list, called the roster, which also holds roles
// and access rules. It needs no server, synchronized clocks or manual key distribution.
//
// One machine creates the mesh with [Init], and becomes its owner. The owner admits a device with
// [Invite] and [Join], or provisions the device's directory with [Add]. Each member then starts its
// nodes from its own directory:
//
//	node, err := roster.Start(ctx, dir, zyre.Config{})
//
// Such a node accepts only members, and [zyre.Node.Identity] returns a peer's authenticated name.
// Topics, services, letters, maps, files and leases on the node enforce the rules: see [SetRules].
//
// # Propagation of changes
//
// Members forward changes to each other. [Add], [Remove], [SetRoles] and [SetRules] write only to the
// owner's directory. A node running from that directory distributes the change within a second, and
// [Sync] reports which members have received it. A member that was offline receives the change when it
// connects to a member that is in both the old and the new roster. Until then, the outdated member
// rejects new members and still trusts removed ones.
//
// If a node cannot save a new roster, it still enforces that roster, reports the error in its log
// and to the owner, and retries every second.
//
// A roster is limited to 10,000 members, 32 roles per member and 2 MiB. For a guide, see
// https://github.com/zyremesh/go-zyre/blob/main/docs/guide/roster.md.
package roster
