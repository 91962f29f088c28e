//go:build long

package docs

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// forwardFileSetup defines forward, which runs the guide's script on the file log. The script's lines go to the file
// received. Once it has computed a checksum, the content of the file pending is appended to the log.
const forwardFileSetup = `
zyre() { awk 1 >>received; }
cksum() {
	command cksum
	cat pending >>log
	: >pending
}
script() (
%s
)
forward() { script log; }
: >log
: >pending
`

// TestForwardFile runs the guide's script while a log is written and rotated. It must send everything once, and continue.
func TestForwardFile(t *testing.T) {
	t.Parallel()
	blocks := blocksOf(t, "docs/guide/forwarding-logs.md")
	i := slices.IndexFunc(blocks, func(b block) bool { return strings.Contains(b.text, "# /usr/local/bin/forward-file\n") })
	if i < 0 {
		t.Fatal("the guide has no script forward-file")
	}
	const rotate = "; forward; forward; mv log log.1; : >log; forward; "
	for _, c := range []struct{ name, events, want string }{
		{"first line during a run", "echo one >pending" + rotate, "one"},
		{"end of the first line during a run", "printf on >log; echo e >pending" + rotate, "one"},
		{"second line during a run", "echo one >log; echo two >pending" + rotate, "one two"},
		{"unfinished line", `printf 'one\ntw' >log; forward; echo o >>log` + rotate, "one two"},
		{"line finished after the rotation", `printf 'one\ntw' >log` + rotate + "echo o >>log.1; ", "one tw o"},
		{"compressed later", `printf 'one\ntwo' >log` + rotate + "gzip log.1; ", "one two"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			check := fmt.Sprintf(`forward; echo last >>log; forward; printf '%%s\n' %s last | diff - received`, c.want)
			run(t, t.TempDir(), &blocks[i], fmt.Sprintf(forwardFileSetup, blocks[i].text)+c.events+check)
		})
	}
}
