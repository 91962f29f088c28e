package mutants

// rosterMutants break the rules of the roster exchange.
var rosterMutants = []scripted{
	{
		"roster-exit-awaited", "another member is asked as soon as the awaited one exits", "roster/internal/exchange/Engine.Exited",
		`e.nextAsk = now`, ``, "roster/internal/exchange.TestScripts",
	},
}
