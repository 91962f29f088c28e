//go:build long

package docs

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
)

// absolute returns the absolute path of a file of the repository.
func absolute(t *testing.T, name string) string {
	t.Helper()
	path, err := filepath.Abs(filepath.Join(repository, name))
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// runWithScript runs commands in an empty directory, with the path of a packaged script in the variable script.
func runWithScript(t *testing.T, name, commands string) {
	t.Helper()
	page := "packaging/scripts/" + name
	quoted := strings.ReplaceAll(absolute(t, page), "'", `'\''`)
	run(t, t.TempDir(), &block{page: page, line: 1}, "script='"+quoted+"'\n"+commands)
}

// needPrograms skips the test unless all these programs are installed.
func needPrograms(t *testing.T, names ...string) {
	t.Helper()
	for _, name := range names {
		if _, err := exec.LookPath(name); err != nil {
			t.Skip("needs " + name)
		}
	}
}

// writeFile creates a file, which is executable, and its directories.
func writeFile(t *testing.T, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	// A process that another test starts meanwhile would inherit the descriptor, and the file could not be executed.
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	if err := os.WriteFile(path, []byte(text), 0o700); err != nil {
		t.Fatal(err)
	}
}

// runScript runs the script at an absolute path in dir, with the programs of bin first in its path. It returns the output,
// and whether the script has succeeded.
func runScript(t *testing.T, bin, dir string, env []string, path string, args ...string) (string, bool) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), path, args...)
	cmd.Dir = dir
	cmd.Env = slices.Concat(os.Environ(), env, []string{"PATH=" + bin + ":" + os.Getenv("PATH")})
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return string(out), err == nil
}

// TestScriptsUseFlagsThatExist checks the command lines of the scripts, which other tests run with a stand-in for zyre.
// It is not parallel, because it shares the cache of help texts with TestCommandsExist.
func TestScriptsUseFlagsThatExist(t *testing.T) {
	call := regexp.MustCompile(`zyre (log [a-z]+ .*)`)
	for _, name := range []string{"forward-file", "forward-journal", "ship-log"} {
		calls := call.FindAllStringSubmatch(readPage(t, "packaging/scripts/"+name), -1)
		if len(calls) == 0 {
			t.Errorf("%s does not run zyre", name)
		}
		for _, m := range calls {
			checkCommand(t, name, m[1])
		}
	}
}

// forwardFileSetup defines forward, which runs the script on the file log. The script's lines go to the file
// $received. Once it has computed a checksum, the content of the file pending is appended to the log.
// The file synced is what a power failure would leave of the log. If the file signal exists, zyre stops reading early.
// If the file truncate exists, the log is truncated just before it is sent.
const forwardFileSetup = `
received=$PWD/received
mkdir -p var/logs
cd var/logs
zyre() { rm signal 2>/dev/null || awk 1 >>"$received"; }
sync() {
	[ "$1" -ef log ] || return 0
	cp log ../synced
	! rm truncate 2>/dev/null || { cp log log.1; : >log; }
}
cksum() {
	command cksum
	cat pending >>log
	: >pending
}
forward() (
	set -- "${1:-log}"
	. "$script"
)
fails() {
	set +e
	(set -e; forward "$@")
	result=$?
	set -e
	[ "$result" != 0 ]
}
: >log
: >pending
`

// TestForwardFile runs the script while a log is written and rotated. It must send everything once, and continue.
func TestForwardFile(t *testing.T) {
	t.Parallel()
	needPrograms(t, "zcat")
	const rotate = "; forward; forward; mv log log.1; : >log; forward; "
	for _, c := range []struct{ name, events, want string }{
		{"first line during a run", "echo one >pending" + rotate, "one"},
		{"end of the first line during a run", "printf on >log; echo e >pending" + rotate, "one"},
		{"second line during a run", "echo one >log; echo two >pending" + rotate, "one two"},
		{"unfinished line", `printf 'one\ntw' >log; forward; echo o >>log` + rotate, "one two"},
		{"line finished after the rotation", `printf 'one\ntw' >log` + rotate + "echo o >>log.1; ", "one tw o"},
		{"compressed later", `printf 'one\ntwo' >log` + rotate + "gzip log.1; ", "one two"},
		{"power failure", "echo one >log; sync log; echo two >>log; forward; cp ../synced log; echo three >>log; ", "one two three"},
		{"signal", "echo one >log; : >signal; fails; ", "one"},
		{"unfinished compression", "echo one >log.1; gzip <log.1 | head -c 15 >log.1.gz; touch -d 2020-01-01 log.1*; echo two >log; fails; grep two \"$received\"; rm log.1.gz; ", "one two"},
		{"any name", "echo one >log; forward; echo two >>log; mkdir old; gzip <log >'old/a b'; : >log; ", "one two"},
		{"linked directory", "echo one >log; forward; echo two >>log; mkdir ../../far; ln -s ../../far old; mv log old/x; : >log; ", "one two"},
		{"another log begins alike", "echo one >log; forward; echo two >>log; mv log log.old; seq 3 | cat log.old - >other; : >log; ", "one two"},
		{"another log's number", "echo one >log1; forward log1; mv log1 log1_1; echo two >log1; echo no >log2_1; forward log1; ", "one two"},
		{"gone before any rotation", "echo one >a.log; forward a.log; echo two >a.1.log; echo three >a.log; fails a.log; forward a.log; ", "one two three"},
		{"gone, and nothing new", "echo one >log; forward; : >log; fails; ", "one"},
		{"gone during an outage", "echo one >log; forward; echo two >log; : >signal; fails; fails; ", "one two"},
		{"found, and gone after an outage", "echo one >log; forward; mv log x1; echo two >log; : >signal; fails; rm x1; mv log x2; : >log; fails; ", "one two"},
		{"state does not grow", "echo one >log; forward; echo two >>log; forward; [ $(cat sent-* | wc -l) = 1 ]; ", "one two"},
		{"two logs in one directory", "echo one >log; echo two >b; forward; forward b; forward; : >b; forward; fails b; ", "one two"},
		{"same first line and size", "echo one >log; echo a >>log; forward; mv log log.1; echo one >log; echo b >>log; ", "one a one b"},
		{"copy in progress", "seq 2 >log; forward; head -c 3 log >log.1; forward; cp log log.1; : >log; ", "1 2"},
		{"line after the copy", "echo one >log; cp log log.1; echo two >>log; forward; : >log; fails; ", "one two"},
		{"full disk", "echo one >log; forward; for n in 2 3; do echo $n >>log; ln -s /dev/full new; forward; done; ", "one 2 3"},
		{"full disk from the start", "echo one >log; ln -s /dev/full new; fails 2>errors; grep 'free space' errors; rm new; ", "one one"},
		{"not created again", "echo one >log; forward; echo two >>log; mv log log.1; forward; forward; : >log; ", "one two"},
		{"never created", "rm log; fails; echo one >log; ", "one"},
		{"replaced by a directory", "echo one >log; forward; mv log log.1; mkdir log; fails; rmdir log; : >log; ", "one"},
		{"truncated during a run", "echo one >log; : >truncate; fails; ", "one"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			check := fmt.Sprintf(`forward; echo last >>log; forward; printf '%%s\n' %s last | diff - "$received"`, c.want)
			runWithScript(t, "forward-file", forwardFileSetup+c.events+check)
		})
	}
}

// forwardJournalSetup defines forward, which runs the script until it sleeps. The file journal has the time of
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
	[ "$first" != 0 ] || [ "$limit" = all ] || first=$(tail -n "$limit" journal | head -n 1)
	[ "$limit" != all ] || limit=99999
	awk "\$1 >= $first && ++n > $skip && n <= $skip + $limit { print \$1, \$1 - $(cat reused) }" journal |
		sed "s/\(.*\) \(.*\)/{\"MESSAGE\":\"\1\",\"__CURSOR\":\"s=$(cat series);i=\2;b=1;m=\1\"}/"
}
zyre() { cut -d '"' -f 4 >>received; }
sync() { :; }
sleep() { exit; }
forward() (
STATE_DIRECTORY=. RUNTIME_DIRECTORY=.
. "$script"
)
echo 1 >series
echo 0 >reused
`

// TestForwardJournal runs the script while the journal changes. It must send every entry once.
func TestForwardJournal(t *testing.T) {
	t.Parallel()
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
			runWithScript(t, "forward-journal", forwardJournalSetup+"seq 3 >journal; forward; "+c.events+check)
		})
	}
}

// TestForwardJournalExitsOnAFailure also shows that the next run starts where the first one did, 10,000 entries back.
func TestForwardJournalExitsOnAFailure(t *testing.T) {
	t.Parallel()
	runWithScript(t, "forward-journal", forwardJournalSetup+`
seq 10005 >journal
(zyre() { echo no roster >&2; return 2; }; set +e; forward 2>printed; [ $? = 1 ])
grep 'no roster' printed
seq 10009 >journal
forward
seq 6 10009 | cmp - received`)
}
