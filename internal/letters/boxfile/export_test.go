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

// WriteSample writes the box of 0.10.0 to path, and adds the tables of a handler. It returns their content.
func WriteSample(t *testing.T, path, journal string) (tables string) {
	return writeSample(t, path, journal)
}

// WantSample checks that a box has the content that WriteSample gave it, and reports whether it has been converted.
func WantSample(t *testing.T, path, tables string) (isConverted bool) {
	return wantSample(t, path, tables)
}

// Reading returns the key of a letter from AddReadings.
func Reading(n int) string { return reading(n) }
