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
var changes = []change{
	// Only 0.9.0 read the flags of a chat's stored contacts.
	{EnvAndFields, []string{"json cmd: flags guest guests host key member name node seen"}, "Bring every node to 0.10.0 first"},
	// The owner of a file has moved from the roll-out records to its receipt.
	{EnvAndFields, []string{"json cmd: directory earlier file owner process runs seen sender sha256 since time"}, "no longer lets one sender replace"},
	// Mirrors have their own protocol, and are no longer part of a roll-out's request.
	{EnvAndFields, []string{
		"json cmd: delete group last source top total", "json cmd: expected files inventory known mirror offers reinstall run",
	}, "needs this release at both ends"},
	// An adoption is one step of a round, so its record has no time.
	{EnvAndFields, []string{"json content: name newest sender"}, "needs only half of the paths"},
}
