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
}, {
	reason: "0.6.0 held back its input until it had given up on the silent node. Connected recipients now come first.",
	since:  "2f5fafe",
	under:  []condition{silentNode},
	scripts: map[string]string{
		"shout with timeout":     "events +SENT; delivered [0] -> [1]",
		"pub with timeout":       "exit 1 -> 0; events +SENT; delivered [0] -> [1]",
		"call all with timeout":  "exit 1 -> 0; events +ANSWER; delivered [0] -> [1]",
		"chat with timeout":      "exit 1 -> 0; delivered [] -> [build-1 build-2 build-3]",
		"log write with timeout": "delivered [some] -> [all]",
		"pipe with timeout":      "events -error +result; delivered [0] -> [1]",
	},
}, {
	reason:  "0.6.0 omitted DONE if a signal ended the wait, although every receiver had the files.",
	since:   "2f5fafe",
	under:   []condition{silentNode},
	scripts: map[string]string{"publish with timeout": "events +DONE"},
}, {
	reason: "0.6.0 dropped the events that a slow reader had no time for. The commands now wait for it.",
	since:  "2f5fafe",
	under:  []condition{slowReader},
	scripts: map[string]string{
		"follow track":  "delivered [some] -> [all]",
		"follow filemq": "delivered [some] -> [all]",
	},
}}
