package disk

import (
	"io/fs"
	"testing"
)

// hasMode checks nothing because Windows has no such modes.
func hasMode(*testing.T, string, fs.FileMode) {}
