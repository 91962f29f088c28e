//go:build long

package docs

import (
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// forwardingScript returns the script that the guide installs under name.
func forwardingScript(t *testing.T, name string) *block {
	t.Helper()
	blocks := blocksOf(t, "docs/guide/forwarding-logs.md")
	i := slices.IndexFunc(blocks, func(b block) bool { return strings.Contains(b.text, "# /usr/local/bin/"+name+"\n") })
	if i < 0 {
		t.Fatalf("the guide has no script %s", name)
	}
	return &blocks[i]
}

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
	if _, err := exec.LookPath("zcat"); err != nil {
		t.Skip("needs gzip")
	}
	script := forwardingScript(t, "forward-file")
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
			run(t, t.TempDir(), script, fmt.Sprintf(forwardFileSetup, script.text)+c.events+check)
		})
	}
}

// forwardJournalSetup defines forward, which runs the guide's script until it sleeps. The file journal has the time of
// each entry, and the file received those that were sent. An entry's sequence number is its time minus the number in the
// file reused, and the file series identifies those numbers. A cursor from another series also finds two earlier entries,
// like entries that have the same time. As in systemd 252, --after-cursor skips the first entry, whichever that is.
const forwardJournalSetup = `
journalctl() {
	first=0 skip=0 limit=all
	while [ $# -gt 0 ]; do
		case $1 in
		--field) return ;;
		--lines) limit=$2 ;;
		--after-cursor) skip=1 ;;
		"s=$(cat series);"*) first=$(($(echo "$1" | cut -d ';' -f 2 | tr -d i=) + $(cat reused))) ;;
		s=*) first=$((${1##*=} - 2)) ;;
		b=*) first=${1##*=} ;;
		esac
		shift
	done
	[ "$limit" != all ] || limit=99999
	awk "\$1 >= $first && ++n > $skip && n <= $skip + $limit { print \$1, \$1 - $(cat reused) }" journal |
		sed "s/\(.*\) \(.*\)/{\"MESSAGE\":\"\1\",\"__CURSOR\":\"s=$(cat series);i=\2;b=1;m=\1\"}/"
}
zyre() { cut -d '"' -f 4 >>received; }
sync() { :; }
sleep() { exit; }
forward() (
STATE_DIRECTORY=. RUNTIME_DIRECTORY=.
%s
)
echo 1 >series
echo 0 >reused
seq 3 >journal
forward
`

// TestForwardJournal runs the guide's script while the journal changes. It must send every entry once.
func TestForwardJournal(t *testing.T) {
	t.Parallel()
	script := forwardingScript(t, "forward-journal")
	for _, c := range []struct {
		name, events string
		last         int
	}{
		{"nothing new", ":", 3},
		{"new entries", "seq 6 >journal", 6},
		{"full batch", "seq 10002 >journal", 10002},
		{"several batches", "seq 20004 >journal", 20004},
		{"sent entries deleted", "seq 4 6 >journal", 6},
		{"sent entries deleted before a backlog", "seq 4 10004 >journal", 10004},
		{"older journal restored", "echo 2 >reused; seq 4 6 >journal", 6},
		{"journal moved to disk", "echo 2 >series; seq 6 >journal", 6},
		{"journal moved to disk before a backlog", "echo 2 >series; seq 10004 >journal", 10004},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			check := fmt.Sprintf("; forward; seq %d | cmp - received; forward; seq %[1]d | cmp - received", c.last)
			run(t, t.TempDir(), script, fmt.Sprintf(forwardJournalSetup, script.text)+c.events+check)
		})
	}
}
