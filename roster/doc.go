// Package roster makes a secure mesh from one signed list of members and rules. It needs no
// server, no clock and no copying of keys.
//
// One computer founds the mesh with [Init], and is its owner. The owner admits a device with
// [Invite] and [Join], or prepares the folder of one with [Add]. Each member then starts its
// nodes from its folder:
//
//	node, err := roster.Start(ctx, dir, zyre.Config{})
//
// Such a node admits exactly the members, and [zyre.Node.Identity] tells the proved name of a
// peer. Services, letters, maps, files and leases on the node obey the rules: see [SetRules].
//
// Members pass changes on to each other. [Add], [Remove], [SetRoles] and [SetRules] only write
// the owner's folder: a node that runs from it spreads the change within a second, and [Sync]
// tells who has it. A member that was away learns of a change when it meets a member that both
// rosters have. Until then it refuses a newcomer, and trusts a removed member.
//
// A roster has at most 10 000 members and 2 MiB. The guide is
// https://github.com/zyremesh/go-zyre/blob/main/docs/guide/roster.md.
package roster
