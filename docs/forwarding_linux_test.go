//go:build long

package docs

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// TestForwardFileWhileTheFirstLineIsWritten runs the guide's script on a log that gets its first line after the
// script has identified the file. Each line must be sent once, even after a rotation has left an empty file.
func TestForwardFileWhileTheFirstLineIsWritten(t *testing.T) {
	t.Parallel()
	blocks := blocksOf(t, "docs/guide/forwarding-logs.md")
	i := slices.IndexFunc(blocks, func(b block) bool { return strings.Contains(b.text, "# /usr/local/bin/forward-file\n") })
	if i < 0 {
		t.Fatal("the guide has no script forward-file")
	}
	const scenario = `
zyre() { cat >>received; }
cksum() {
	command cksum
	cat pending >>log
	: >pending
}
forward() (
%s
)
printf '%s' >log
printf '%s' >pending
forward log
forward log
mv log log.1
: >log
forward log
echo second >>log
forward log
printf 'first\nsecond\n' | diff - received
`
	for name, written := range map[string]string{"empty": "", "half a line": "fir", "whole line": `first\n`} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			run(t, t.TempDir(), &blocks[i], fmt.Sprintf(scenario, blocks[i].text, written, strings.TrimPrefix(`first\n`, written)))
		})
	}
}
