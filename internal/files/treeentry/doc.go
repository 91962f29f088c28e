// Package treeentry defines the entries that only the flag --archive copies: symbolic links and hidden names.
// It is pure.
//
// A link is sent like a file whose content is its target. Only its digest differs: see [LinkDigest].
// Receipts, journals, offers and results identify a version by its digest, so they tell links from files
// without a field for the kind.
package treeentry
