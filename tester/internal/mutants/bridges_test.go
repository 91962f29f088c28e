//go:build long

package mutants

// bridgeMutants break the rules of bridges.
var bridgeMutants = []scripted{
	{
		"bridge-no-report", "a reconnecting site reports what it has sent", "bridge/internal/engine/Engine.Asked",
		`e.reportDue = true`, `e.reportDue = false`, "bridge/internal/engine.TestShoutsArriveOnceAfterOverlappingOutages",
	}, {
		"bridge-hasty", "a new bridge waits for its predecessor", "bridge/internal/engine/Engine.awaitsOthers",
		`return e.awaitsUnseenSibling(now) || e.awaitsHandover(now)`, `return e.awaitsUnseenSibling(now)`, "bridge/internal/calls.TestScripts",
	}, {
		"bridge-short-answer", "an answer with a missing piece fails", "bridge/internal/calls/Call.continues",
		`offset == c.received`, `offset >= c.received`, "bridge/internal/calls.TestScripts",
	}, {
		"bridge-busy-too-late", "a call that has begun is not BUSY", "bridge/internal/calls/verdict",
		`refused && !produced`, `refused`, "bridge/internal/calls.TestScripts",
	}, {
		"bridge-any-cluster", "clusters keep services apart", "bridge/internal/calls/Engine.newRemote",
		`e.ofOtherCluster(p.Subject)`, `false`, "bridge/internal/calls.TestScripts",
	},
}
