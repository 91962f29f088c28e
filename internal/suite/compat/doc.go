// Package compat decides which differences from the last release are allowed.
//
// A release promises the names that its manual shows: see Manual. Three tests named TestReleased store those
// names when a release is made, and compare the current tree with them:
//
//   - the one in this package for exported Go names, with the build tag long;
//   - the one in internal/suite/tidy for environment variables and JSON fields;
//   - the one in cmd/zyre for commands and flags.
//
// A promised name may be removed or changed only if changes.go lists it with an upgrade step, and CHANGELOG.md
// contains that step. The suite in cmd/internal/suite/releases applies the same rule to the results of scripts.
package compat
