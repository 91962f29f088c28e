//go:build long && linux

package releases

// A change is an intended difference between the last release and the current program. It must occur, and no other may.
type change struct {
	step    string // a phrase of its upgrade step in CHANGELOG.md
	under   []condition
	scripts map[string]string // what differs in each, as outcome.changeTo describes it
}

var changes = []change{{
	step:    "--allow-empty",
	under:   conditions,
	scripts: map[string]string{"no jobs": "exit 0 -> 1"},
}, {
	step:    "--require-store=false",
	under:   conditions,
	scripts: map[string]string{"log write with timeout": "exit 0 -> 1"},
}, {
	step:    "refuses to replace a log",
	under:   conditions,
	scripts: map[string]string{"export onto the log": "exit 0 -> 1; delivered [0] -> [1]"},
}, {
	step:    "needs a token",
	under:   conditions,
	scripts: map[string]string{"the log's page": "delivered [200 200] -> [401 200]"},
}, {
	step:    "neither a file nor another replica",
	under:   conditions,
	scripts: map[string]string{"pipe writes to a map that nobody keeps": "exit 0 -> 1"},
}, {
	step:    "publish FILE NAME",
	under:   conditions,
	scripts: map[string]string{"publish under another name": "exit 0 -> 1; delivered [1] -> [0]"},
}, {
	step:    "no permission that its source lacks",
	under:   conditions,
	scripts: map[string]string{"publish a private file": "delivered [644] -> [600]"},
}, {
	step:    "--follow-links",
	under:   conditions,
	scripts: map[string]string{"publish a link that leads outside": "exit 0 -> 1; delivered [1 secret] -> [1]"},
}, {
	step:    "a receiver has failed",
	under:   conditions,
	scripts: map[string]string{"publish to a receiver that fails": "exit 0 -> 1"},
}, {
	step:    "`filemq client` keeps",
	under:   conditions,
	scripts: map[string]string{"fetch over a local file": "delivered [1] -> [1 own]"},
}}
