// Package tidy checks the repository rules that golangci-lint cannot express:
// pure packages have no side effects, package zyre has only the listed
// dependencies, tests check for leaked goroutines and stay out of the user's
// directories, released names remain, statements are not packed, cmp.Or chains no steps that depend on each other,
// and the documentation refers only to things that exist.
// The length of files and functions and the import layers are checked by
// golangci-lint (.golangci.yml), and forbidden text by .ci/run patterns.
//
// A rule is a function from a Tree to Findings. Each rule is tested on small trees
// that violate it, and TestRepository applies all rules to the repository. A
// finding reports the file, the line and the fix.
//
// Every path, package, test, benchmark, fuzzer, test flag, make target and CI step that a page
// mentions must exist, and a go test command must set the build tag long if its tests need it. The sh
// blocks of the pages listed in docs/shell_test.go are also run by make long, except for their go and make commands.
package tidy
