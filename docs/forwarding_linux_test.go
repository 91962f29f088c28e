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
// The file synced is what a power failure would leave of the log. If the file signal exists, zyre stops reading early.
const forwardFileSetup = `
zyre() { rm signal 2>/dev/null || awk 1 >>received; }
sync() { [ ! "$1" -ef log ] || cp log synced; }
cksum() {
	command cksum
	cat pending >>log
	: >pending
}
script() (
%s
)
forward() { script log; }
fails() {
	set +e
	(set -e; forward)
	result=$?
	set -e
	[ "$result" != 0 ]
}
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
		{"power failure", "echo one >log; sync log; echo two >>log; forward; cp synced log; echo three >>log; ", "one two three"},
		{"signal", "echo one >log; : >signal; fails; ", "one"},
		{"unfinished compression", "echo one >log.1; gzip <log.1 | head -c 15 >log.1.gz; touch -d 2020-01-01 log.1*; echo two >log; fails; grep two received; rm log.1.gz; ", "one two"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			check := fmt.Sprintf(`forward; echo last >>log; forward; printf '%%s\n' %s last | diff - received`, c.want)
			run(t, t.TempDir(), &blocks[i], fmt.Sprintf(forwardFileSetup, blocks[i].text)+c.events+check)
		})
	}
}
