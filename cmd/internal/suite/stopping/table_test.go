//go:build long

package stopping

import (
	"flag"
	"os"
	"os/signal"
	"runtime"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/suite/program"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

var concurrentCells = flag.Int("cells", 24, "run this many cells of the table concurrently")

func TestMain(m *testing.M) {
	// A child process inherits an ignored signal, as under nohup, but not a handler.
	for _, sig := range []os.Signal{syscall.SIGHUP, syscall.SIGINT} {
		if signal.Ignored(sig) {
			signal.Notify(make(chan os.Signal, 1), sig)
		}
	}
	hosttest.Main(m)
}

// A row is one form of a command. Its scripts run in the cell's directory, with the variables and functions
// that newCell and prelude define.
type row struct {
	name    string   // the command, followed by what distinguishes this form
	args    string   // the command line after "zyre", in shell syntax
	needs   string   // script that fails if this machine cannot run the row
	prepare string   // script that runs after the peers have started, and before the command
	peers   []string // scripts that run until the cell ends
	product bool     // standard output is the command's product, and not just diagnostics
	program bool     // the command runs the handler script
	twice   rivalry  // what happens to a second instance on the same state
	once    string   // script that fails if two instances have harmed each other

	// A daemon runs until it is stopped.
	feed       *feeder     // gives it work
	started    string      // script that succeeds once it has started, if its node can do that work earlier
	kept       destination // where that work ends up
	companions []companion // what usually runs beside it, in addition to a log collector
	reloads    bool        // SIGHUP does not stop it, unless it has a terminal
	explains   bool        // it reports a closed pipe like any other failed write
	confirms   bool        // it acknowledges only what it has finished, so it may never report a loss
	unfinished bool        // a signal leaves its work unfinished, so it exits with an error
	events     bool        // it reports each file that it has copied, even to a slow reader
	isSilent   bool        // even with --json, standard output does not show that it has started
	owesJob    bool        // exit code 0 promises that its job has run, so it fails if it is stopped earlier
	greets     bool        // its first output is a product, and the rest are diagnostics

	// A task exits when it has finished.
	done    string // script that succeeds if it has; the file stdout contains its output
	input   bool   // it reads standard input to the end
	begun   string // script that succeeds once it is at work
	relays  bool   // standard error is a product too, because it carries that of other programs
	brief   bool   // it exits at once, so only its output can hold it up
	costly  bool   // it uses much CPU time, so it is only interrupted
	endless bool   // it cannot finish in its cell, so it is only interrupted
	fails   bool   // it only prints an error

	partOf string // the row that tests this hidden command, which runs as its child process
}

// A rivalry is the result of starting a command twice on the same state.
type rivalry int

const (
	stateless rivalry = iota
	refused           // the second exits with an error
	defers            // the second leaves the work to the first, and exits with 0
	harmless          // both may run
)

func allRows() []row { return slices.Concat(daemons, tasks, briefTasks(), childProcesses) }

// sample contains the cells of a quick run.
var sample = []string{
	"listen/SIGTERM", "sub/flow", "pipe/flow", "chat --json/stdout closed", "inbox/stdout full", "inbox COMMAND/busy",
	"serve/second signal", "log collect/twice", "log collect/killed", "map keep/stderr closed", "publish --stay/SIGHUP",
	"log tail/stdout blocked", "whisper/SIGINT", "version/stdout full",
	"receive --count/Ctrl-C", "receive --count/SIGINT", "track --for/SIGTERM", "filemq client --json/events unread",
	"publish --stay/companions", "map keep/SIGTERM at start", "call --all/SIGINT",
}

func TestTable(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("needs Unix signals and a shell")
	}
	bin := program.Dir(t)
	// Cells mostly wait, so their number does not depend on the CPUs, as it would with t.Parallel.
	slots := make(chan struct{}, *concurrentCells)
	var rows sync.WaitGroup
	for _, r := range allRows() {
		wanted := slices.DeleteFunc(situationsOf(&r), func(s situation) bool {
			return !long.Wanted() && !slices.Contains(sample, r.name+"/"+s.name)
		})
		if len(wanted) > 0 {
			rows.Go(func() { t.Run(r.name, func(t *testing.T) { testRow(t, &r, wanted, bin, slots) }) })
		}
	}
	rows.Wait()
}

func testRow(t *testing.T, r *row, situations []situation, bin string, slots chan struct{}) {
	var cells sync.WaitGroup
	for _, s := range situations {
		cells.Go(func() {
			slots <- struct{}{}
			defer func() { <-slots }()
			t.Run(s.name, func(t *testing.T) { s.run(newCell(t, r, bin, s.needsRoster(r))) })
		})
	}
	cells.Wait()
}

func TestEveryCommandHasARow(t *testing.T) {
	root := program.Tree()
	hasRow := map[*cobra.Command]bool{}
	for _, r := range allRows() {
		cmd, _, err := root.Find(strings.Fields(r.args))
		if err != nil {
			t.Errorf("row %q runs no command: %v", r.name, err)
		}
		if r.partOf != "" && !cmd.Hidden {
			t.Errorf("users can run %q, so its row needs situations of its own", cmd.CommandPath())
		}
		hasRow[cmd] = true
	}
	for _, path := range program.Missing(root, hasRow) {
		t.Errorf("%q has no row: add one to daemons_test.go or tasks_test.go", path)
	}
}

func TestEveryRowIsComplete(t *testing.T) {
	exists := map[string]bool{}
	for _, r := range allRows() {
		if exists[r.name] {
			t.Errorf("two rows are named %q", r.name)
		}
		exists[r.name] = true
		for _, s := range situationsOf(&r) {
			exists[r.name+"/"+s.name] = true
		}
		isTested := r.feed != nil || r.done != "" || r.fails
		if !isTested && !exists[r.partOf+"/SIGTERM"] {
			t.Errorf("row %q needs feed, done or fails, or must be part of an earlier row", r.name)
		}
	}
	for _, name := range sample {
		if !exists[name] {
			t.Errorf("the sample names %q, which is not a cell", name)
		}
	}
}
