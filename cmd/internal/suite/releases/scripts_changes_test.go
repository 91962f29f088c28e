//go:build long && linux

package releases

// A change is a known difference between a release and the current program. It must occur, and no other may.
type change struct {
	reason  string
	since   string // the commit of the release
	under   []condition
	scripts map[string]string // what differs in each, as outcome.changeTo describes it
}

var changes = []change{{
	reason: "0.7.0 repeated its message for every node that started while it was waiting for the silent one.",
	since:  "2dd0bcb",
	under:  []condition{silentNode},
	scripts: map[string]string{
		"call all to a service that restarts": "delivered [2] -> [1]",
		"pub before a subscriber starts":      "delivered [1 1] -> [1 0]",
	},
}}
