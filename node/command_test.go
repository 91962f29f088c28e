package node

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
)

// A trace can be replayed as a script only if commands print what scripts parse.
func TestCommandsPrintAsInScripts(t *testing.T) {
	for _, text := range []string{
		"join G",
		"leave G",
		`whisper A0000000 "one" <100 bytes>`,
		`shout G "one"`,
		`partial shout G "one"`,
		`latest G key "one"`,
		"connect tcp://10.0.0.2:5000",
		"connect tcp://10.0.0.2:5000 key A1000000",
		"stop",
		"stop now",
		"stop flush",
	} {
		if got := newScript().parseCommand(enginetest.Read(t, text)).String(); got != text {
			t.Errorf("%q is printed as %q", text, got)
		}
	}
}
