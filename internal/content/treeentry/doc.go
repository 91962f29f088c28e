// Package treeentry defines the entries that only the flag --archive copies: symbolic links and hidden names.
// It is pure.
//
// A link is sent like a file whose content is its target. Only its digest differs: see [LinkDigest].
// Receipts, journals, offers and results identify a version by its digest, so they tell links from files
// without a field for the kind. A separate list of links would need its own ownership, ordering and results.
// The price is that the digest of a link has only 160 bits.
//
// The receiver relies on three rules, which other packages enforce:
//
//   - No lookup follows a link, not even one that stays in the inbox (fileguard.Finder). A link is checked under
//     the lock that guards all changes of names.
//   - No path that a user passes is followed through a received link out of its top directory (fileguard.RealPath).
//   - The record of a top directory includes its inode and, on Linux, its time of creation, so that a sender does
//     not own a directory that the user has put in its place.
package treeentry
