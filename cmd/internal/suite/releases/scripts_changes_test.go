//go:build long && linux

package releases

// A change is an intended difference between the last release and the current program. It must occur, and no other may.
type change struct {
	step    string // a phrase of its upgrade step in CHANGELOG.md
	under   []condition
	scripts map[string]string // what differs in each, as outcome.changeTo describes it
}

var changes = []change{}
