//go:build long

package mutants

// rosterMutants break the rules of the roster exchange.
var rosterMutants = []scripted{
	{
		"roster-exit-awaited", "another member is asked as soon as the awaited one exits", "roster/internal/exchange/Engine.Exited",
		`if p := e.find(id); p != nil && p.awaited {`, `if p := e.find(id); p != nil && p.awaited && false {`, "roster/internal/exchange.TestScripts",
	},
}
