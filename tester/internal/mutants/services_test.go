//go:build long

package mutants

// serviceMutants break the rules of services.
var serviceMutants = []scripted{
	{
		"service-resends", "without idempotent, no request reaches two handlers", "internal/service/engine/Engine.afterExit",
		`if !a.Idempotent {`, `if false {`, "internal/service/engine.TestScripts",
	}, {
		"service-stop-ignored", "STOP and EXIT cancel the call's handler", "internal/service/engine/Engine.cancel",
		`case running:
		fx.Cancel = append(fx.Cancel, r)`, `case running:`, "internal/service/engine.TestScripts",
	}, {
		"service-place-lost", "a finished call frees its slot", "internal/service/engine/Engine.releaseSlot",
		`count(-1)`, ``, "internal/service/engine.TestScripts",
	}, {
		"service-credit-ignored", "a caller buffers at most its credit plus one PART", "internal/service/engine/Answer.Next",
		`credit -= int64(len(msg))`, ``, "internal/service/engine.TestScripts",
	}, {
		"service-leave-all", "LEAVE concerns one instance", "internal/service/engine/Engine.Left",
		`instances = slices.Delete(instances, i, i+1)`, `instances = nil`, "internal/service/engine.TestScripts",
	}, {
		"service-answer-kept", "an idle engine holds no state", "internal/service/engine/Engine.drop",
		`if !a.callerGone {
		delete(answers, id)
		}`, ``, "internal/service/engine.TestScripts",
	}, {
		"service-key-late", "a key runs once", "internal/service/engine/Engine.newRun",
		`keys[…] = r`, ``, "internal/service/engine.TestScripts",
	}, {
		"service-doubt-forgotten", "no error claims that a call did not run if it may have", "internal/service/engine/Engine.afterExit",
		`c.doubt = true`, ``, "internal/service/engine.TestScripts",
	}, {
		"service-output-unchecked", "a repeated answer begins like the first", "internal/service/engine/Engine.take",
		`if !same {`, `if !same && false {`, "internal/service/engine.TestScripts",
	}, {
		"service-nested-busy", "a handler that has run is not run again", "service/execution.failureOf",
		`if errors.Is(err, ErrBusy) && !nested {`, `if errors.Is(err, ErrBusy) || nested {`, "service.TestANestedErrorIsAFailure",
	}, {
		"service-404-trusted", "a call moves on after a 404 only if no handler has run", "internal/service/engine/Engine.missedEndpoint",
		`case c.probing || m.Word(2) == notRunWord:
		e.skipInstance(now, c)`, `case true:
		e.skipInstance(now, c)`, "service.TestNested404IsNotRetried",
	}, {
		"service-piece-misplaced", "a piece at the wrong offset discards its message", "service/internal/pacer/Pacer.gather",
		`if m == nil || offset != int64(len(m.data)) || total != m.total || end > total {`,
		`if m == nil || offset < 0 || total != m.total || end > total {`, "service/internal/pacer.TestScripts",
	},
}
