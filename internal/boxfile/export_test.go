package boxfile

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// FreeSpace lets the tests of whole boxes simulate a disk.
var FreeSpace = &freeSpace

// AddReadings adds letters of one lane to a closed box, in one state and without packing them.
func AddReadings(t *testing.T, path string, first, last int, state string) {
	check.NoError(t, Use(t.Context(), path, func(f *File) error {
		box{f, t}.addReadings(first, last, state)
		return nil
	}))
}

// Reading returns the key of a letter from AddReadings.
func Reading(n int) string { return reading(n) }
