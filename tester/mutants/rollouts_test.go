package mutants

// rolloutMutants break the rules of roll-outs.
var rolloutMutants = []scripted{
	{
		"rollout-replaced-job", "a replaced job neither records nor reports its result", "internal/app/rollout/queue/Engine.record",
		`e.jobs[j.path] != j`, `false`, "internal/app/rollout/queue.TestScripts",
	}, {
		"rollout-reboot-loop", "a command that never finishes starts only ten times", "internal/app/rollout/queue/Engine.Start",
		`j.starts >= maxStarts`, `false`, "internal/app/rollout/queue.TestScripts",
	}, {
		"rollout-hidden-failure", "a restart does not hide a failure", "internal/app/rollout/tally/receiver.isReplacedBy",
		`r.isSettled() && !next.isSettled()`, `false`, "internal/app/rollout/tally.TestScripts",
	},
}
