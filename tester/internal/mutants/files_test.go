//go:build long

package mutants

// fileMutants break the rules of file transfers.
var fileMutants = []scripted{
	{
		"delta-merges-across-removal", "matches merge only if they are adjacent in both versions", "content/internal/pieces/deltaMatch.continuesAt",
		`m.New+m.Size == newer && m.Old+m.Size == older`, `m.New+m.Size == newer && m.Old+m.Size <= older`,
		"content/internal/pieces.TestMatchesMergeOnlyIfBothVersionsAreContiguous",
	},
}
