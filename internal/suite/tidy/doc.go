// Package tidy checks the repository rules that golangci-lint cannot express:
// pure packages have no side effects, package zyre has only the listed
// dependencies, tests check for leaked goroutines, released names remain, and the
// documentation refers only to things that exist. The length of files and
// functions and the import layers are checked by golangci-lint (.golangci.yml).
//
// A rule is a function from a Tree to Findings. Each rule is tested on small trees
// that violate it, and TestRepository applies all rules to the repository. A
// finding reports the file, the line and the fix.
package tidy
