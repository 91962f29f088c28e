//go:build long

package stopping

import (
	"context"
	"os"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// launchReady starts a daemon, and waits until it works.
func (c *cell) launchReady(obstacles ...obstacle) *instance {
	c.t.Helper()
	in := c.launch(obstacles...)
	c.awaitWorking(in)
	return in
}

// awaitWorking sends single items until one is acknowledged and arrives. The earlier ones do not count,
// because a daemon such as a bridge may still have been in standby.
func (c *cell) awaitWorking(in *instance) {
	c.t.Helper()
	c.startClient()
	ctx, cancel := context.WithTimeout(c.t.Context(), workLimit)
	defer cancel()
	go func() {
		select {
		case <-in.exited:
			cancel()
		case <-ctx.Done():
		}
	}()
	wait := time.Second
	works := holdsWithin(workLimit, func() bool {
		items := c.send(ctx, 1)
		if len(items) == 0 {
			return ctx.Err() != nil
		}
		hasArrived := func() bool { return !c.row.kept.isVisible() || strings.Contains(c.delivered(in), items[0]) }
		if !holdsWithin(wait, hasArrived) {
			wait += time.Second
			return false
		}
		c.record(items)
		return c.row.started == "" || c.holds(c.row.started)
	})
	if !in.isRunning() {
		c.t.Fatal("the daemon has exited")
	}
	if !works || ctx.Err() != nil {
		c.t.Fatalf("the daemon has done no work for %v", workLimit)
	}
}

// missing counts the acknowledged items that have not reached their destination. If they are expected, it
// waits for those that are on their way to a peer.
func (c *cell) missing(in *instance, areExpected bool) (count int) {
	if c.row.feed.unconfirmed || c.row.kept == (destination{}) {
		return 0
	}
	limit := time.Duration(0)
	if areExpected && len(c.row.peers) > 0 {
		limit = stopLimit
	}
	holdsWithin(limit, func() bool {
		count = c.missingFrom(c.delivered(in))
		return count == 0
	})
	return count
}

// countPattern matches a number that is followed by a word, as in "12 events".
var countPattern = regexp.MustCompile(`(?:^|\s)(\d+) [a-z]`)

// reported adds up the counts in the error messages of an instance.
func reported(in *instance) (sum int) {
	for line := range strings.Lines(in.stderr.text()) {
		if strings.HasPrefix(line, "time=") { // a log line
			continue
		}
		for _, match := range countPattern.FindAllStringSubmatch(line, -1) {
			n, _ := strconv.Atoi(match[1])
			sum += n
		}
	}
	return sum
}

// A leeway is what a situation allows a daemon to lose.
type leeway int

const (
	noLoss        leeway = iota
	countedLoss          // what it reports with a count and a nonzero exit code
	uncountedLoss        // anything, with a nonzero exit code: there can be no count
)

// audit checks what a daemon has left behind.
func (c *cell) audit(in *instance, allowed leeway) {
	c.t.Helper()
	c.wantNoTemporaryFiles()
	if c.row.confirms {
		allowed = noLoss
	}
	code := in.ProcessState.ExitCode()
	missing := c.missing(in, allowed == noLoss || code == 0)
	switch {
	case missing == 0:
	case allowed == noLoss:
		c.t.Errorf("%d of %d acknowledged items are missing", missing, c.total())
	case code == 0:
		c.t.Errorf("%d of %d acknowledged items are missing, but the exit code is 0", missing, c.total())
	case allowed == countedLoss && reported(in) < missing:
		c.t.Errorf("%d of %d acknowledged items are missing, but %d were reported", missing, c.total(), reported(in))
	}
}

// wantClean checks a daemon that nothing has kept from stopping in order.
func (c *cell) wantClean(in *instance) {
	c.t.Helper()
	if !in.ProcessState.Success() && !c.row.unfinished {
		c.t.Errorf("a clean stop ended with %v", in.ProcessState)
	}
	c.audit(in, noLoss)
	if hasReader := in.stdout.r != nil; c.row.events && hasReader {
		copied := len(itemName.FindAllString(c.delivered(in), -1))
		check.Equal(c.t, "reported files", len(deliveredEvent.FindAllString(in.stdout.text(), -1)), copied)
	}
}

var deliveredEvent = regexp.MustCompile(`"DELIVERED".*item\d+x`)

// eventsUnread checks that a daemon fails if it has to stop before its events were read.
func (c *cell) eventsUnread() {
	in := c.launchReady()
	in.stdout.block()
	c.awaitWorking(in)
	check.Equal(c.t, "exit code", c.stop(in, syscall.SIGTERM), 1)
	c.wantMessage(in)
}

// eventsInFlight signals a daemon while it is storing many files.
func (c *cell) eventsInFlight() {
	for _, item := range c.issue(1000) {
		c.write("src/"+item, item)
	}
	in := c.launch()
	if !holdsWithin(workLimit, func() bool { return itemName.MatchString(c.delivered(in)) }) {
		c.t.Fatal("the daemon has copied nothing")
	}
	c.stopCleanly(in, syscall.SIGTERM)
}

func (c *cell) stopCleanly(in *instance, sig os.Signal) {
	c.t.Helper()
	c.stop(in, sig)
	c.wantClean(in)
}

func (c *cell) idle(sig os.Signal) { c.stopCleanly(c.launchReady(), sig) }

// accompanied signals a daemon while its usual companions have calls and connections open.
func (c *cell) accompanied() {
	in := c.launchReady()
	for _, other := range append([]companion{collector}, c.row.companions...) {
		c.startPeer(c.command(context.Background(), other.script))
		if !holdsWithin(workLimit, func() bool { return c.holds(other.attached) }) {
			c.t.Fatalf("the companion is not at work: %q failed", other.attached)
		}
	}
	c.awaitWorking(in)
	began := time.Now()
	c.stopCleanly(in, syscall.SIGTERM)
	c.t.Logf("stopping took %v", time.Since(began))
}

// starting signals a daemon at its first output. With --json, that usually comes before the node waits for the
// roster of an absent member, and so before the daemon's own work begins.
func (c *cell) starting() {
	c.prepare("zyre roster add absent --out absent --wait 1ms")
	in := c.launch(func(_ *cell, in *instance) { in.flags = " --json" })
	if !holdsWithin(workLimit, func() bool { return in.stdout.text() != "" || !in.isRunning() }) {
		c.t.Fatal("the daemon has printed nothing")
	}
	c.stopCleanly(in, syscall.SIGTERM)
}

func (c *cell) hangUp() {
	if c.row.reloads {
		in := c.launchReady(func(_ *cell, in *instance) { in.attributes = withoutTerminal() })
		in.Process.Signal(syscall.SIGHUP)
		c.wantUndisturbed(in)
		return
	}
	in := c.launchReady()
	c.stop(in, syscall.SIGHUP)
	c.audit(in, uncountedLoss)
}

// busy signals a daemon as soon as it has acknowledged a batch, or while its program works through one.
func (c *cell) busy() {
	in := c.launchReady()
	before := len(c.delivered(in))
	work := c.startLoad(false)
	isBusy := func() bool { return closesWithin(work.done, 0) || c.row.program && len(c.delivered(in)) > before }
	if !holdsWithin(workLimit, isBusy) {
		c.t.Fatal("the daemon did not accept the batch")
	}
	c.stop(in, syscall.SIGTERM)
	work.end()
	c.wantClean(in)
}

// flow signals a daemon while items keep arriving.
func (c *cell) flow() {
	in := c.launchReady()
	work := c.startLoad(true)
	if !holdsWithin(workLimit, func() bool { return c.total() > c.row.feed.batch }) {
		c.t.Fatal("the flow did not start")
	}
	c.stop(in, syscall.SIGTERM)
	work.end()
	c.wantClean(in)
}

// loadBehind gives a daemon a batch that it may be unable to acknowledge, because of backpressure.
func (c *cell) loadBehind(in *instance, put obstacle) load {
	put(c, in)
	work := c.startLoad(false)
	closesWithin(work.done, 2*stuckTime)
	return work
}

func (c *cell) slowReader() {
	in := c.launchReady()
	work := c.loadBehind(in, slowStdout)
	in.Process.Signal(syscall.SIGTERM)
	c.awaitExit(in, workLimit, "the signal")
	work.end()
	c.wantClean(in)
}

func (c *cell) stdoutBlocked() {
	in := c.launchReady()
	if !c.row.product {
		in.stdout.block()
		c.wantUndisturbed(in)
		return
	}
	work := c.loadBehind(in, blockStdout)
	if in.exitsWithin(stuckTime) {
		c.t.Error("the daemon exited without a signal, although blocked output is only backpressure")
	}
	c.stop(in, syscall.SIGTERM)
	work.end()
	c.audit(in, countedLoss)
}

// wantUndisturbed checks that a daemon keeps working, and then stops cleanly.
func (c *cell) wantUndisturbed(in *instance) {
	c.awaitWorking(in)
	if in.exitsWithin(stuckTime) {
		c.t.Fatal("the daemon exited before it was stopped")
	}
	c.stopCleanly(in, syscall.SIGTERM)
}

// secondSignal signals a daemon twice while its output and its program are stuck.
func (c *cell) secondSignal() {
	in := c.launchReady()
	c.write("stall", "")
	work := c.loadBehind(in, blockStdout)
	if c.row.program && !holdsWithin(workLimit, func() bool { return c.exists("stalled") }) {
		c.t.Fatal("the program did not start")
	}
	c.stopTwice(in)
	work.end()
	c.audit(in, uncountedLoss)
}

func (c *cell) stdoutFails(in *instance, fail obstacle) {
	fail(c, in)
	c.wantExitOrWork(in, c.row.product)
}

func (c *cell) stdoutFailsAtStart(obstacles ...obstacle) {
	c.wantExitOrWork(c.launch(obstacles...), c.row.product || c.row.greets)
}

// wantExitOrWork checks a daemon that cannot write to standard output.
func (c *cell) wantExitOrWork(in *instance, mustExit bool) {
	if !mustExit {
		c.wantUndisturbed(in)
		return
	}
	c.startClient()
	work := c.startLoad(true)
	c.awaitExit(in, workLimit, "its output has failed")
	work.end()
	c.wantOutputFailure(in)
	if lost := c.missing(in, false); c.row.feed.isPaced && lost > c.row.feed.batch {
		c.t.Errorf("%d unprinted items were acknowledged, want at most the batch that revealed the failure", lost)
	}
	if c.mustExplain(in) {
		c.audit(in, countedLoss)
	} else {
		c.audit(in, uncountedLoss) // Nobody can count what the reader has left in the pipe.
	}
}

func (c *cell) twoDaemons() {
	first := c.launchReady()
	second := c.launch(func(_ *cell, in *instance) { in.name = "second" })
	switch c.row.twice {
	case harmless:
		if second.exitsWithin(stuckTime) {
			c.t.Error("the second instance has exited")
		}
	case defers:
		if code := c.awaitExit(second, workLimit, "the start of a second instance"); code != 0 {
			c.t.Errorf("the second instance exited with %d, want 0", code)
		}
	default:
		if code := c.awaitExit(second, workLimit, "the start of a second instance"); code != 1 {
			c.t.Errorf("the second instance exited with %d, want 1", code)
		}
		c.wantMessage(second)
	}
	c.awaitWorking(first)
	if c.row.twice == harmless {
		c.stop(second, syscall.SIGTERM)
	}
	c.stopCleanly(first, syscall.SIGTERM)
	c.wantUnharmed()
}

func (c *cell) wantUnharmed() {
	if c.row.once != "" && !c.holds(c.row.once) {
		c.t.Errorf("the instances have harmed each other: %q failed", c.row.once)
	}
}

// restartAfterKill checks that whatever keeps out a second instance ends with the first.
func (c *cell) restartAfterKill() {
	c.stop(c.launchReady(), syscall.SIGKILL)
	// A kill may leave temporary files, and lose what was not saved yet.
	check.NoError(c.t, os.RemoveAll(c.path("tmp")))
	check.NoError(c.t, os.Mkdir(c.path("tmp"), 0o700))
	c.ledger.acknowledged = nil
	c.stopCleanly(c.launchReady(), syscall.SIGTERM)
}
