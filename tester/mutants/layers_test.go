package mutants

import (
	"go/parser"
	"go/token"
	"testing"
)

// layers are mutants of the protocols above ZRE, with the tests that find them: simulations
// of the real drivers, worlds of the simulator, or models in the engine's own package.
var layers = []scripted{
	{
		"service-resends", "without idempotent, no request reaches two handlers", "service/engine/Engine.afterExit",
		`if a.Idempotent && !b {`, `if !b {`, "tester.TestServiceWorlds",
	}, {
		"service-stop-ignored", "after STOP or EXIT no handler of the call goes on", "service/engine/Engine.cancel",
		`case running:
		fx.Cancel = append(fx.Cancel, r)`, `case running:`, "tester.TestServiceWorlds",
	}, {
		"service-place-lost", "the place of a call that ends is free again", "service/engine/Engine.leavePlace",
		`a.Offer.running--`, ``, "tester.TestServiceWorlds",
	}, {
		"service-credit-ignored", "what waits at a caller is at most its credit and one PART", "service/engine/Answer.Next",
		`credit -= int64(len(msg))`, ``, "tester.TestServiceWorlds",
	}, {
		"service-leave-all", "LEAVE concerns one instance", "service/engine/Engine.Left",
		`instances = slices.Delete(instances, i, i+1)`, `instances = nil`, "service/engine.TestScripts",
	}, {
		"service-answer-kept", "when all is quiet, no table has an entry", "service/engine/Engine.drop",
		`if answers[id] == a {
		delete(answers, id)
		}`, ``, "tester.TestServiceWorlds",
	}, {
		"service-key-late", "a key runs once", "service/engine/Engine.newRun",
		`keys[…] = r`, ``, "service/engine.TestScripts",
	}, {
		"map-stamp-equal", "the greater stamp wins", "shared/engine/Stamp.Compare",
		`cmp.Compare(s.Time, t.Time)`, `cmp.Compare(s.Time>>20, t.Time>>20)`, "shared/engine.TestMembersAgree",
	}, {
		"map-stamp-unheard", "a write wins over all that its writer had seen", "shared/engine/Map.take",
		`highest = max(highest, e.Stamp.Time)`, ``, "shared/engine.TestMembersAgree",
	}, {
		"map-seen-short", "a writer is told of each blind overruling, and of no other", "shared/engine/seenBy",
		`if all = append(all, seen...); e.Stamp.Writer != writer {`, `if e.Stamp.Writer != writer {`, "shared/engine.TestMembersAgree",
	}, {
		"map-ttl-forgets", "no deleted key returns", "shared/engine/Map.Tick",
		`replace(expiry[0], &ended, false)`, `replace(expiry[0], nil, false)`, "shared/engine.TestMembersAgree",
	}, {
		"map-ahead-kept", "members whose clocks are days off end with the same", "shared/engine/Map.setTime",
		`if highest >= limit {`, `if false {`, "shared/engine.TestMembersAgree",
	}, {
		"map-ttl-untold", "what Watch has told is what Get reads", "shared/engine/Map.replace",
		`if after != before {`, `if after != before && after != nil {`, "shared/engine.TestMembersAgree",
	}, {
		"map-bound-passed", "bound entries are those of the members seen", "shared/engine/Map.Differing",
		`return !e.Bound && (`, `return (`, "shared/engine.TestMembersAgree",
	}, {
		"letter-unwritten", "a letter that Post has confirmed is on disk", "letters/store.commit",
		`return <-c.done`, `return nil`, "letters.TestALetterWaits",
	}, {
		"letter-repeated", "a letter has its effect once", "letters/engine/Lane.Repeats",
		`if number == l.Number {`, `if false {`, "letters.TestALostAnswerRepeatsNoEffect",
	}, {
		"letter-overtakes", "letters arrive in the order of Post", "letters/engine/Outbox.Has",
		`chains[chain] != nil`, `chains[chain] == nil`, "internal/soak.TestChaos",
	}, {
		"letter-lane-kept", "letters that are posted from an old copy of a box arrive", "letters/store.insert",
		`virtual.Random(host, chain)`, `[16]byte{}`, "letters.TestABackupIsRestored",
	}, {
		"letter-exit-fails", "a letter fails only if it is refused", "letters/engine/Refusal",
		`return nil`, `return &service.Failure{Code: 410}`, "internal/soak.TestChaos",
	}, {
		"letter-join-unheard", "letters are sent when their receiver joins", "letters/engine/Outbox.Joined",
		`enqueue(c, now)`, ``, "internal/soak.TestChaos",
	}, {
		"letter-key-kept", "a receiver remembers lanes, not letters", "letters/Box.deliver",
		`insertReceipt, lane, number,`, `insertReceipt, lane+fmt.Sprint(number), number,`, "letters.TestEffectAndReceiptAreOne",
	}, {
		"lease-counts-late", "a promise counts from the question", "lease/engine/Candidate.Answered",
		`max(until[a.Voter], sent.Add(s.Left))`, `max(until[a.Voter], now.Add(s.Left))`, "lease.TestLateAnswersDoNotLengthenATerm",
	}, {
		"lease-voter-forgets", "a restarted voter keeps its promise", "lease/engine/NewVoter",
		`until: now.Add(PromiseTime)`, `until: now`, "lease/engine.TestOneHolder",
	}, {
		"lease-no-margin", "a term ends before its promises do", "lease/engine/Candidate.expire",
		`Add(-Margin)`, `Add(Margin)`, "lease/engine.TestATermEndsBeforeItsPromises",
	}, {
		"lease-half", "a majority of all voters grants a term", "lease/engine/Candidate.majority",
		`len(voters)/2 + 1`, `len(voters) / 2`, "lease/engine.TestOneHolder",
	}, {
		"lease-freed-early", "the lease is given back when the work has stopped", "lease/engine/Candidate.Tick",
		`all(Keep, `, `all(Free, `, "lease/engine.TestOneHolder",
	}, {
		"lease-epoch-again", "epochs grow from holder to holder", "lease/engine/Voter.Take",
		`epoch > kept.Highest`, `epoch >= kept.Highest`, "lease/engine.TestOneHolder",
	}, {
		"lease-revived", "no later answer revives a term", "lease/engine/Candidate.expire",
		`if phase == holding && now >= c.Limit().Add(-Margin) {`, `if false {`, "lease/engine.TestATermEndsBeforeItsPromises",
	}, {
		"lease-file-lost", "a voter keeps the highest epoch", "lease/engine/NewVoter",
		`kept: kept, `, ``, "lease/engine.TestOneHolder",
	}, {
		"lease-unflushed", "a promise is on disk before it is given", "lease/Voter.handle",
		`if s.Kept != saved {`, `if false {`, "lease.TestAVoterRemembers",
	}, {
		"lease-race-kept", "a lost race is given back", "lease/engine/Candidate.lose",
		`all(Free, epoch, c.patience())`, ``, "lease/engine.TestALostRaceIsGivenBack",
	}, {
		"lease-all-at-once", "candidates look at different moments", "lease/engine/Candidate.pause",
		`return lookPause + time.Duration(c.rng.Int64N(int64(lookPause)))`, `return lookPause`, "lease/engine.TestCandidatesLookAtDifferentMoments",
	}, {
		"lease-keep-renews", "a voter that was away supports the holder soon", "lease/engine/Voter.Keep",
		`if until <= now || kept.Holder == caller && kept.Epoch == epoch {`, `if kept.Holder == caller && kept.Epoch == epoch {`, "lease/engine.TestOneHolder",
	}, {
		"lease-driver-counts-late", "a promise counts from the question", "lease/Lease.ask",
		`Answered(now(), a, sent, s,`, `Answered(now(), a, max(sent, now()), s,`, "lease.TestLateAnswersDoNotLengthenATerm",
	}, {
		"map-clocks-ignored", "the time of a map is that of most members", "shared/Map.serveSync",
		`Line("clock")`, `Line("other")`, "shared.TestAMemberAdoptsTheTimeOfMost",
	}, {
		"map-unflushed", "an entry is on disk within a second", "shared/file.check",
		`fail(f.Sync())`, ``, "shared.TestTheFileIsFlushed",
	}, {
		"letter-unflushed", "a letter survives a loss of power", "letters/openStore",
		`"synchronous(FULL)"`, `"synchronous(OFF)"`, "letters.TestCommitsAreFlushed",
	}, {
		"letter-forgotten", "settled letters are kept for 30 days", "letters/Box.tidy",
		`-keepTime`, `-time.Minute`, "letters.TestSettledLettersStayThirtyDays",
	},
}

func TestLayerEditsApply(t *testing.T) {
	for i := range layers {
		m := layers[i].mutant()
		if path, src, err := m.source(); err != nil {
			t.Error(err)
		} else if _, err := parser.ParseFile(token.NewFileSet(), path, src, parser.SkipObjectResolution); err != nil {
			t.Errorf("%s: %v", m.name, err)
		}
	}
}

// TestLayers checks that each mutant fails its test.
func TestLayers(t *testing.T) {
	if testing.Short() {
		t.Skip("builds programs")
	}
	for i := range layers {
		s := &layers[i]
		if *all || named(s.name) || *only == "" && i%len(layers) == len(layers)/2 {
			t.Run(s.name, s.play)
		}
	}
}
