//go:build long

package mutants

// leaseMutants break the rules of leases.
var leaseMutants = []scripted{
	{
		"lease-counts-late", "a promise is timed from the request", "lease/internal/engine/Candidate.Answered",
		`max(until[a.Voter], sent.Add(s.Left))`, `max(until[a.Voter], now.Add(s.Left))`, "lease.TestLateAnswersDoNotLengthenATerm",
	}, {
		"lease-voter-forgets", "a restarted voter keeps its promise", "lease/internal/engine/NewVoter",
		`until: now.Add(PromiseTime)`, `until: now`, "lease/internal/engine.TestOneHolder",
	}, {
		"lease-no-margin", "a term ends before its promises do", "lease/internal/engine/Candidate.expire",
		`Add(-Margin)`, `Add(Margin)`, "lease/internal/engine.TestATermEndsBeforeItsPromises",
	}, {
		"lease-half", "a majority of all voters grants a term", "lease/internal/engine/Candidate.quorum",
		`len(voters)/2 + 1`, `len(voters) / 2`, "lease/internal/engine.TestOneHolder",
	}, {
		"lease-freed-early", "the lease is released only after the work has stopped", "lease/internal/engine/Candidate.Tick",
		`all(Keep, `, `all(Free, `, "lease/internal/engine.TestOneHolder",
	}, {
		"lease-epoch-again", "epochs grow from holder to holder", "lease/internal/engine/Voter.Take",
		`epoch > kept.Highest`, `epoch >= kept.Highest`, "lease/internal/engine.TestOneHolder",
	}, {
		"lease-revived", "no later answer revives a term", "lease/internal/engine/Candidate.expire",
		`if phase == holding && now >= c.Limit().Add(-Margin) {`, `if false {`, "lease/internal/engine.TestATermEndsBeforeItsPromises",
	}, {
		"lease-file-lost", "a voter keeps the highest epoch", "lease/internal/engine/NewVoter",
		`kept: kept, `, ``, "lease/internal/engine.TestOneHolder",
	}, {
		"lease-unflushed", "a promise is on disk before it is given", "lease/internal/machine/Voter.Request",
		`case !promised || v.isSaved():`, `case !promised || true:`, "lease.TestVoterOnAFullDisk",
	}, {
		"lease-race-kept", "a candidate that loses releases its votes", "lease/internal/engine/Candidate.lose",
		`all(Free, epoch, c.roundTimeout())`, ``, "lease/internal/engine.TestLostRoundReleasesItsPromises",
	}, {
		"lease-all-at-once", "candidates retry at different times", "lease/internal/engine/Candidate.pause",
		`return pollPause + time.Duration(c.rng.Int64N(int64(pollPause)))`, `return pollPause`, "lease/internal/engine.TestCandidatesPollAtDifferentTimes",
	}, {
		"lease-keep-renews", "a voter that reconnects soon supports the holder", "lease/internal/engine/Voter.Keep",
		`if until <= now || isPromisedTerm {`, `if isPromisedTerm {`, "lease/internal/engine.TestOneHolder",
	}, {
		"lease-driver-counts-late", "a promise is timed from the request", "lease/internal/machine/Candidate.Answered",
		`Answered(now, ask.Ask, ask.Made,`, `Answered(now, ask.Ask, max(ask.Made, now),`, "lease.TestLateAnswersDoNotLengthenATerm",
	}, {
		"lease-stale-save", "a promise is on disk before it is given", "lease/internal/machine/Voter.Saved",
		`if !v.isSaved() {`, `if false {`, "lease/internal/machine.TestVoterScripts",
	}, {
		"lease-opened-twice", "a node has one term at a time", "lease/join",
		`if c == nil {`, `if true {`, "lease.TestOneNodeHasOneTermAtATime",
	},
}
