//go:build long && unix

package docs

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// votersPrelude starts the example dispatcher with three voters, adds one order, and stops them.
const votersPrelude = `
start() {
	pids=
	for voter in "$@"; do
		mkdir -p $voter
		: >$voter/said
		zyre lease vote orders --file $voter/orders.lease >$voter/said 2>&1 &
		pids="$pids $!"
		until grep -q 'voting on' $voter/said; do kill -0 $!; sleep 0.1; done
	done
	"$dispatcher" $(for voter in "$@"; do cat $voter/orders.lease.id; done) >holder 2>&1 &
	holder=$!
}
stop() { kill $holder; wait $holder; kill $pids; wait $pids; }
add() { printf '%s: ' $1; zyre call orders.add "{\"ID\": \"$1\", \"Item\": \"tea\"}" --wait 60s; }
stuck() {
	zyre call orders.add '{"ID": "stuck", "Item": "tea"}' --wait 60s &
	caller=$!
	until grep 'transactions wait' holder; do kill -0 $caller; sleep 0.1; done
	kill $caller
}
start a b c
add first
until zyre lease show orders --file c/orders.lease --record | grep -q first; do sleep 0.1; done
stop
for voter in a b c; do mkdir -p backup/$voter; cp $voter/orders.lease.id backup/$voter/; done
`

// buildDispatcher builds the example, and makes it use the beacon port in ZYRE_PORT, as the commands do.
func buildDispatcher(t *testing.T) string {
	source := strings.Replace(readPage(t, "examples/dispatcher/main.go"), "zyre.Config{", "zyre.Config{BeaconPort: port(), ", 1)
	source += "func port() (n int) { fmt.Sscan(os.Getenv(`ZYRE_PORT`), &n); return n }\n"
	file := filepath.Join(t.TempDir(), "main.go")
	hosttest.WriteFile(t, file, source)
	build := exec.Command(goTool(t), "build", quickLink, "-o", file+".exe", file)
	build.Dir = repository
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return file + ".exe"
}

// TestVoterProcedures follows the procedures for voters, without changing a line.
func TestVoterProcedures(t *testing.T) {
	long.Only(t)
	t.Parallel()
	var steps []string
	for _, b := range blocksOf(t, "docs/guide/backups.md") {
		if strings.Contains(b.text, "orders.lease") {
			steps = append(steps, b.text)
		}
	}
	if len(steps) != 4 {
		t.Fatalf("the guide has %d procedures", len(steps))
	}
	replaceDisk, restore, reset, changeVoters := steps[0], steps[1], steps[2], steps[3]
	dispatcher := buildDispatcher(t)

	replaceBoth := "rm a/* b/*\n" + replaceDisk + strings.ReplaceAll(replaceDisk, "a/", "b/") + "start a b c; stuck; stop\n"
	for name, c := range map[string]struct{ script, number string }{
		"one disk":            {"rm a/*\n" + replaceDisk + "start a b c\n", "2"},
		"two disks, restored": {replaceBoth + restore + "start a b c\n", "2"},
		"two disks, reset":    {replaceBoth + reset + "start a b c\n", "1"},
		"new voters":          {"mkdir d e\n" + changeVoters + "start c d e\n", "2"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			output := runTour(t, t.TempDir(), "dispatcher='"+dispatcher+"'\n"+votersPrelude+c.script+"add next\n")
			wantAll(t, output, `first: \{"Number":1,`, `next: \{"Number":`+c.number+`,`)
		})
	}
}
