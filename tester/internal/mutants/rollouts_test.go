//go:build long

package mutants

// rolloutMutants break the rules of roll-outs.
var rolloutMutants = []scripted{
	{
		"rollout-replaced-job", "a replaced job neither records nor reports its result", "cmd/internal/rollout/engine/Queue.record",
		`e.jobs[j.path] != j`, `false`, "cmd/internal/rollout/engine.TestQueueScripts",
	}, {
		"rollout-reboot-loop", "a command that never finishes starts only ten times", "cmd/internal/rollout/engine/Queue.Start",
		`j.starts >= maxStarts`, `false`, "cmd/internal/rollout/engine.TestQueueScripts",
	}, {
		"rollout-hidden-failure", "a restart does not hide a failure", "cmd/internal/rollout/engine/receiver.isReplacedBy",
		`r.isSettled() && !next.isSettled()`, `false`, "cmd/internal/rollout/engine.TestTallyScripts",
	},
}
