//go:build long

package stopping

import (
	"os"
	"strings"
	"syscall"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/suite/program"
)

// A situation is a column of the table.
type situation struct {
	name    string
	applies bool
	run     func(*cell)
}

// The situations that may need a roster.
const (
	withCompanions = "companions"
	whileStarting  = "SIGTERM at start"
)

func (s situation) needsRoster(r *row) bool {
	return s.name == whileStarting || (s.name == withCompanions && len(r.companions) > 0)
}

// An obstacle changes the streams of an instance. All but onFile can be applied while it runs.
type obstacle func(*cell, *instance)

func slowStdout(_ *cell, in *instance)  { in.stdout.slowDown() }
func blockStdout(_ *cell, in *instance) { in.stdout.block() }
func closeStdout(_ *cell, in *instance) { in.stdout.hangUp() }
func fillStdout(_ *cell, in *instance)  { in.stdout.fillUp() }
func blockStderr(_ *cell, in *instance) { in.stderr.block() }
func closeStderr(_ *cell, in *instance) { in.stderr.hangUp() }
func onFile(c *cell, in *instance)      { in.stdout = newFile(c.t, c.path("stdout-file")) }

// verbose makes sure that a command writes to standard error, if it has a log.
func verbose(c *cell, in *instance) {
	if cmd, _, _ := program.Tree().Find(strings.Fields(c.row.args)); cmd.Flag("log-level") != nil {
		in.flags = " --log-level debug"
	}
}

// launch starts an instance behind obstacles.
func (c *cell) launch(obstacles ...obstacle) *instance {
	in := c.newInstance()
	for _, put := range obstacles {
		put(c, in)
	}
	return c.start(in)
}

// stuckTime is how long a command is left behind a blocked stream before it is signaled. Nothing shows that
// it has begun to write, and the checks also hold if it has not.
const stuckTime = 1500 * time.Millisecond

func situationsOf(r *row) (applicable []situation) {
	all := taskSituations(r)
	if r.feed != nil {
		all = daemonSituations(r)
	}
	for _, s := range all {
		if s.applies && r.partOf == "" {
			applicable = append(applicable, s)
		}
	}
	return applicable
}

func daemonSituations(r *row) []situation {
	hasDestination := r.kept != destination{}
	isAccountable := hasDestination && !r.feed.unconfirmed
	return []situation{
		{"SIGTERM", true, func(c *cell) { c.idle(syscall.SIGTERM) }},
		{"SIGINT", true, func(c *cell) { c.idle(os.Interrupt) }},
		{"SIGHUP", true, (*cell).hangUp},
		{withCompanions, true, (*cell).accompanied},
		{whileStarting, !r.isSilent && !r.owesJob, (*cell).starting},
		{"busy", hasDestination, (*cell).busy},
		{"flow", isAccountable && r.feed.method != "", (*cell).flow},
		{"second signal", true, (*cell).secondSignal},
		{"slow reader", r.product || r.events, (*cell).slowReader},
		{"stdout blocked", !r.events, (*cell).stdoutBlocked},
		{"events unread", r.events, (*cell).eventsUnread},
		{"events in flight", r.events, (*cell).eventsInFlight},
		{"stdout closed", true, func(c *cell) { c.stdoutFails(c.launchReady(), closeStdout) }},
		{"stdout full", r.product, func(c *cell) { c.stdoutFails(c.launchReady(onFile), fillStdout) }},
		{"stdout closed at start", true, func(c *cell) { c.stdoutFailsAtStart(closeStdout) }},
		{"stdout full at start", true, func(c *cell) { c.stdoutFailsAtStart(onFile, fillStdout) }},
		{"stderr blocked", true, func(c *cell) { c.wantUndisturbed(c.launch(verbose, blockStderr)) }},
		{"stderr closed", true, func(c *cell) { c.wantUndisturbed(c.launch(verbose, closeStderr)) }},
		{"twice", r.twice != stateless, (*cell).twoDaemons},
		{"killed", r.twice == refused || r.twice == defers, (*cell).restartAfterKill},
	}
}

func taskSituations(r *row) []situation {
	lasts := !r.brief && !r.fails
	finishes := !r.costly && !r.fails && !r.endless
	return []situation{
		{"SIGTERM", lasts, func(c *cell) { c.interrupt(syscall.SIGTERM) }},
		{"SIGINT", lasts && !r.costly, func(c *cell) { c.interrupt(os.Interrupt) }},
		{"Ctrl-C", lasts && !r.costly, (*cell).pressCtrlC},
		{"SIGHUP", lasts, func(c *cell) { c.interrupt(syscall.SIGHUP) }},
		{"second signal", lasts && !r.costly, (*cell).interruptTwice},
		{"slow reader", finishes, (*cell).finishSlowly},
		{"stdout blocked", !r.fails, func(c *cell) { c.interruptBehind(blockStdout) }},
		{"stdout closed", finishes, func(c *cell) { c.finishWithoutStdout(closeStdout) }},
		{"stdout full", finishes, func(c *cell) { c.finishWithoutStdout(onFile, fillStdout) }},
		{"stderr blocked", !r.brief && !r.costly, func(c *cell) { c.interruptBehind(verbose, blockStderr) }},
		{"stderr closed", lasts && finishes, (*cell).finishWithoutStderr},
		{"twice", r.twice != stateless, (*cell).twoTasks},
	}
}
