package track

import (
	"os"
	"runtime/debug"
)

// From manyFiles on, the heap may grow by largeTreeGCPercent between collections.
const (
	manyFiles          = 50_000
	largeTreeGCPercent = 40
)

// limitGarbage trades a little CPU time for memory if the copy has many files. Their records stay in use until the
// end, and Go's default would allow as much garbage again.
func limitGarbage(files int) {
	if files >= manyFiles && os.Getenv("GOGC") == "" {
		debug.SetGCPercent(largeTreeGCPercent)
	}
}
