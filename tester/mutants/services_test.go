package mutants

// serviceMutants break the rules of services.
var serviceMutants = []scripted{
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
	},
}
