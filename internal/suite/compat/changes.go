package compat

// A Kind is a class of names that one test compares.
type Kind string

// The kinds of names.
const (
	GoNames      Kind = "Go names"
	CommandLine  Kind = "commands and flags"
	EnvAndFields Kind = "environment variables and JSON fields"
)

// A change is an intended difference from the last release.
type change struct {
	kind  Kind
	names []string // as the failing test prints them
	step  string   // a phrase of its upgrade step in CHANGELOG.md
}

// changes lists the promised names that were removed or changed since the last release. A release empties it.
var changes = []change{}
