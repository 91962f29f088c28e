//go:build unix

package letterscmd

import (
	"os"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
)

func TestAFailingCommandIsReportedAtBothEnds(t *testing.T) {
	t.Parallel()
	m := newMesh(t)
	ann := m.inbox("ann", "ann", "--", "sh", "-c", "echo no paper >&2; exit 42")
	post := m.start("post", "bob", "bob", "ann", "page", "--wait", "1m")
	const failure = "exit code 42: no paper"
	if !ann.Stderr.Await(failure) || !post.Stderr.Await(failure) {
		t.Fatalf("ann has logged %q, and bob %q", ann.Stderr, post.Stderr)
	}
	listed := m.awaitListed("bob", func(l listed) bool { return l.Tries > 0 && l.Error != "" })
	if !strings.Contains(listed.Error, failure) || listed.Name != "ann" {
		t.Errorf("listed: %+v", listed)
	}
	if code := post.Interrupt(); code != cli.ExitOK || !strings.Contains(post.Stdout.String(), failure) {
		t.Errorf("exit code %d, %s", code, post.Stdout)
	}
}

func TestTries(t *testing.T) {
	t.Parallel()
	m := newMesh(t)
	runs := m.box("runs")
	m.inbox("ann", "ann", "--tries", "2", "--", "sh", "-c", `echo run >>"$0"; grep -q good`, runs)
	m.want(cli.ExitFailure, "rejected after attempt 2 failed: the command ended with exit code 1", "post", "bob", "ann", "bad", "--wait", "1m")
	m.want(cli.ExitOK, "delivered", "post", "bob", "ann", "good", "--wait", "1m")
	if text, err := os.ReadFile(runs); strings.Count(string(text), "run") != 3 {
		t.Errorf("the runs are %q: %v", text, err)
	}
	m.want(cli.ExitOK, "rejected after attempt 2 failed", "letters ls", "bob")
}

func TestALetterFailsOverFromAFailingCommand(t *testing.T) {
	t.Parallel()
	m := newMesh(t)
	broken := m.inbox("broken", "broken", "--service", "print", "--", "false")
	m.inbox("bob", "bob")
	m.want(cli.ExitOK, "in the box", "post", "bob", "@print", "page one")
	broken.Stderr.Await("exit code 1")
	m.inbox("healthy", "healthy", "--service", "print").Want("page one")
}
