package letterscmd

import (
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestLetters(t *testing.T) {
	t.Parallel()
	port, dir := clitest.Port(t), t.TempDir()
	box := func(name string) string { return filepath.Join(dir, name+".db") }
	post := func(text, wait string) string {
		t.Helper()
		code, out, errs := clitest.Execute(t, "", clitest.OnLoopback(port, "post", "bob", text, "--box", box("ann"), "--name", "ann", "--wait", wait)...)
		if code != cli.ExitOK {
			t.Errorf("exit code %d, %s", code, errs)
		}
		return out + errs
	}
	bob := clitest.Start(t, nil, clitest.OnLoopback(port, "inbox", "--box", box("bob"), "--name", "bob")...)
	bob.Want("receives letters")
	if text := post("dinner at eight", "20s"); !strings.Contains(text, "delivered") {
		t.Errorf("bob is there: %s", text)
	}
	bob.Want("dinner at eight")
	bob.Interrupt()
	if text := post("are you there?", "10ms"); !strings.Contains(text, "stays in the box") {
		t.Errorf("bob is away: %s", text)
	}
	ann := clitest.Start(t, nil, clitest.OnLoopback(port, "inbox", "--box", box("ann"), "--name", "ann")...)
	ann.Want("receives letters")
	bob = clitest.Start(t, nil, clitest.OnLoopback(port, "inbox", "--box", box("bob"), "--name", "bob")...)
	bob.Want("are you there?")
	if text := post("the box is in use", "1s"); !strings.Contains(text, "the program that has the box open will send it") {
		t.Errorf("a box in use: %s", text)
	}
	bob.Want("the box is in use")
}

// The box is new, and has never seen the receiver.
func TestParallelPostsAllArrive(t *testing.T) {
	t.Parallel()
	m := newMesh(t)
	ann := m.inbox("ann", "ann")
	var all sync.WaitGroup
	for worker := range 8 {
		all.Go(func() {
			for n := range 3 {
				m.want(cli.ExitOK, "delivered", "post", "bob", "ann", fmt.Sprintf("letter %d.%d", worker, n), "--wait", "1m")
			}
		})
	}
	all.Wait()
	if got := strings.Count(ann.Stdout.String(), ": letter "); got != 24 {
		t.Errorf("%d letters have arrived:\n%s", got, ann.Stdout)
	}
}

func TestParallelPostsToAnAbsentReceiver(t *testing.T) {
	t.Parallel()
	m := newMesh(t)
	var all sync.WaitGroup
	for range 8 {
		all.Go(func() { m.want(cli.ExitOK, "stays in the box", "post", "bob", "@print", "page", "--wait", "100ms") })
	}
	all.Wait()
	if got := strings.Count(m.want(cli.ExitOK, "", "letters ls", "bob"), "@print"); got != 8 {
		t.Errorf("%d letters wait", got)
	}
}

func TestAnInboxWaitsForAPostButNotForAnInbox(t *testing.T) {
	t.Parallel()
	m := newMesh(t)
	post := m.start("post", "bob", "bob", nobody, "hello", "--wait", "1m", "--json")
	post.Want("READY")
	inbox := m.start("inbox", "bob", "bob")
	inbox.Stderr.Await("waiting for")
	post.Interrupt()
	inbox.Want("receives letters")
	m.want(cli.ExitFailure, "another program has this box open", "inbox", "bob")
}

func TestANameSelectsTheNodeThatReceivesLetters(t *testing.T) {
	t.Parallel()
	m := newMesh(t)
	m.inbox("ann", "printer", "--service", "print")
	m.want(cli.ExitFailure, "receive letters", "post", "bob", "ann", "too early", "--wait", "500ms")
	ann := m.inbox("ann", "ann")
	m.want(cli.ExitOK, "delivered", "post", "bob", "ann", "first", "--wait", "1m")
	ann.Interrupt()

	// Ann has a new box. One post finds that out, and another one learns it from the box.
	for _, box := range long.Pick([]string{"second"}, []string{"second", "third"}) {
		ann = m.inbox("ann", box)
		if box == "third" {
			m.inbox("bob", "bob")
			want, _ := letters.NodeID(m.box(box))
			zyretest.Wait(t, func() bool {
				id, _, _ := letters.Find(m.box("bob"), "ann")
				return id == want
			}, "the name stays with the old ID")
		}
		m.want(cli.ExitOK, "the ID of ann has changed", "post", "bob", "ann", "to the "+box, "--wait", "1m")
		ann.Want("to the " + box)
		ann.Interrupt()
	}
}

func TestInvalidReceiversAreRejected(t *testing.T) {
	t.Parallel()
	m := newMesh(t)
	for _, to := range []string{"@print.color", "@", "@inbox", "", strings.Repeat("0", 32), strings.Repeat("x", 256)} {
		m.want(cli.ExitUsage, "expected", "post", "bob", to, "hello")
	}
	m.want(cli.ExitUsage, "without an endpoint", "inbox", "bob", "--service", "print.color")
	m.want(cli.ExitUsage, "--tries", "inbox", "bob", "--tries", "-1")
}

func TestStoppingAnInboxThatWaitsForAPostSucceeds(t *testing.T) {
	t.Parallel()
	box := filepath.Join(t.TempDir(), "box.db")
	turn, err := TakeTurn(box)
	if err != nil {
		t.Fatal(err)
	}
	defer turn.Close()
	inbox := clitest.Start(t, nil, clitest.OnLoopback(clitest.Port(t), "inbox", "--box", box)...)
	if code := inbox.Interrupt(); code != cli.ExitOK {
		t.Errorf("exit code %d: %s", code, inbox.Stderr)
	}
}
