//go:build long

package mutants

const denseFades = "internal/suite/lossy.TestDenseFades/"

// fadeMutants break the guarantees of sessions and topics in ways that show only on a fading link. If a change
// lets one survive, pin a seed of its scene that detects it.
var fadeMutants = []scripted{
	{
		"fade-late-answer", "only an answer to a PING on the current mailbox confirms messages", "mailbox.takeOver",
		`takeLedger(previous)
		awaits = awaited`, `takeLedger(previous)`, denseFades + "flapping",
	}, {
		"fade-late-filters", "a subscriber whose filters are late misses no publication", "internal/zyre/topic/Engine.endHolds",
		`{ return true }`, `{ return false }`, denseFades + "firstPublications",
	}, {
		"fade-counts-before-enter", "the time before ENTER does not count toward Expired", "peer.forgetAt",
		`if !mayHaveEntered() || … {`, `if true {`, denseFades + "lateEnter",
	}, {
		"fade-shout-disconnects", "a blocked shout ends a session early only for the sake of other members", "Engine.awaitMembers",
		`if slices.ContainsFunc(`, `if true || slices.ContainsFunc(`, denseFades + "saturating",
	}, {
		"fade-publication-disconnects", "a blocked publication ends a session early only for the sake of other subscribers",
		"internal/zyre/topic/Engine.DelaysOthers",
		`len(r.Local) > 0`, `len(r.Local) >= 0`, denseFades + "saturating",
	}, {
		"fade-contact-ignored", "any contact with the peer restarts Expired", "extendUpTo",
		`limit*cfg.Expired`, `0*limit*cfg.Expired`, denseFades + "light",
	}, {
		"fade-relay-reports-gone", "a relay does not report a timeout as a crash", "introducer.withdraw",
		`visible() || alive`, `visible()`, denseFades + "saturating",
	}, {
		"fade-blames-mtu", "resumes that deliver a part of a message get the time of any other contact", "mailbox.countResume",
		`span += limit * cfg.Expired`, `span += 0 * limit * cfg.Expired`, denseFades + "saturating",
	},
}
