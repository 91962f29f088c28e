// Package roster secures a mesh with a signed membership list, called the roster, which also holds roles
// and access rules. It needs no server, synchronized clocks or manual key distribution.
//
// One machine creates the mesh with [Init], and becomes its owner. The owner admits a device with
// [Invite] and [Join], or provisions the device's directory with [Add]. Each member then starts its
// nodes from its own directory:
//
//	node, err := roster.Start(ctx, dir, zyre.Config{Discard: true}) // omit Discard to read events
//
// Such a node accepts only members, and [zyre.Node.Identity] returns a peer's authenticated name.
// Topics, streams, services, letters, maps, files and leases on the node enforce the rules: see
// [SetRules].
//
// # Propagation of changes
//
// Members forward changes to each other. [Add], [Remove], [SetRoles] and [SetRules] write only to the
// owner's directory. A node running from that directory distributes the change within a second, and
// [Sync] reports which members have received it. A member that was offline receives the change when it
// connects to a member that is in both the old and the new roster. Until then, the outdated member
// still trusts removed members. It accepts a new member that dials it and presents the newer roster.
//
// If a node cannot save a new roster, it still enforces that roster, reports the error in its log
// and to the owner, and retries every second.
//
// Nodes log a warning if a change adds back or drops members because it was based on an outdated
// roster, such as one from the owner's backup.
//
// A roster is limited to 10,000 members, 32 roles per member and 2 MiB. For a guide, see
// https://github.com/zyremesh/go-zyre/blob/main/docs/guide/roster.md.
//
// # Names
//
// If a node claims the name of another member, of a removed member, or of a role that it does not
// have, peers ignore the claim and show its member name instead.
//
// Names and roles are case-insensitive, and up to 64 bytes long. They cannot start with a hyphen,
// or contain spaces or any of the characters / \ * , { } #. The same word cannot be both a name and
// a role.
//
// # Invitations
//
// If a device is interrupted while it joins, and the invitation has ended, invite the same name
// again. The new device then replaces the earlier one. This is possible only until the earlier
// device has finished joining or has connected to the owner. [Join] never overwrites an existing
// roster.
//
// [InviteFleet] admits many devices with one code, which can be part of a disk image. The owner can
// extend that code, and let a reflashed device rejoin under its old name: see [Fleet].
//
// # Commands and the roster directory
//
// A zyre command does not use the default roster directory if it is given an empty --roster=, or
// --cert, --allow, --secret-file or their environment variables. The command then prints a notice.
// "zyre demo", "zyre bench" and "zyre tester" ignore the roster, and "zyre filemq" has its own
// flags.
//
// "zyre serve" and "zyre inbox" normally exit with an error if the member lacks the serve
// permission. If the member has no peers yet and is not the owner, its rules might be outdated. The
// command then only prints a warning, and starts serving once it receives rules that allow it.
//
// "zyre roster rules" rejects malformed patterns, and warns about patterns that can never match,
// such as "call port:http".
//
// If the file named roster is damaged, commands refuse to start. Replace it with a copy from any
// other member. A node that is already running repairs it automatically.
//
// # Protecting the signing key
//
// The owner's signing.key can be kept on a removable drive. Mount a FAT or exFAT drive with
// umask=077, because a key that others can read is rejected. A deleted file can often be recovered,
// so it is safest if the key is never stored on your machine: run "zyre roster init" with --roster
// set to a directory on the drive, and then create a member for your machine with "zyre roster
// add".
package roster
