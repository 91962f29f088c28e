//go:build long && unix

package releases

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestChatHistoryBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		ann := m.join(a, "chat", "--name=ann", "--state=ann", wait)
		witness := m.keep(a, "chat", "--name=witness", wait)
		m.write("plan.txt", []byte("draft"))
		fmt.Fprint(ann.In, "before\n/file plan.txt\n")
		witness.Expect(fields{"type": "SHOUT", "frames": []string{"before"}})
		witness.Expect(fields{"type": "SHOUT", "frames": []string{""}})
		m.endInput(witness)

		// A latecomer gets the history and the attachment from the other program.
		check.NoError(m.T, os.Mkdir(filepath.Join(m.dir, "Downloads"), 0o700))
		bob := m.keep(b, "chat", "--name=bob", "--state=bob", wait)
		before := fields{"type": "HISTORY", "name": "ann", "frames": []string{"before"}}
		bob.Expect(before)
		bob.Expect(fields{"type": "HISTORY", "name": "ann", "frames": []string{""}})
		fmt.Fprint(bob.In, "/get 1\nafter\n")
		ann.Expect(fields{"type": "SHOUT", "name": "bob", "frames": []string{"after"}})
		zyretest.Wait(m, func() bool {
			content, _ := os.ReadFile(filepath.Join(m.dir, "Downloads/plan.txt")) // it may be empty at first
			return string(content) == "draft"
		}, "the attachment does not arrive")
		m.endInput(bob)

		// A whisper is stored while its receiver is offline.
		ann.Expect(fields{"type": "EXIT", "peer": bob.ID})
		fmt.Fprint(ann.In, "/w bob psst\n")
		bob = m.keep(b, "chat", "--state=bob", wait)
		bob.Expect(fields{"type": "WHISPER", "name": "ann", "frames": []string{"psst"}})
		m.endInput(bob)
		m.endInput(ann)

		// With no peer left, the history can only come from the state that the other program wrote.
		m.flags = nil
		upgraded := m.keep(a, "chat", "--state=bob", "--wait=1ms")
		upgraded.Expect(before)
		if upgraded.ID != bob.ID {
			m.Errorf("the ID has changed from %s to %s", bob.ID, upgraded.ID)
		}
	})
}

// TestReplyReferencesBetweenReleases has a chat that replies with a, and one that reads the reply with b. The reader
// was offline for the first message, whose author has left since.
func TestReplyReferencesBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		bob := m.join(a, "chat", "--name=bob", "--state=bob", wait)
		toBob := slices.Clone(m.flags)
		carl := m.join(b, "chat", "--name=carl", "--state=carl", wait)
		ann := m.keep(b, "chat", "--name=ann", "--state=ann", wait)
		fmt.Fprintln(ann.In, "/with bob,carl hello")
		for _, chat := range []*hosttest.Process{bob, carl} {
			chat.Expect(fields{"frames": []string{"hello"}})
		}
		m.endInput(carl)
		ann.Expect(fields{"type": "EXIT", "peer": carl.ID})
		fmt.Fprintln(ann.In, "/with bob,carl lunch?")
		bob.Expect(fields{"frames": []string{"lunch?"}})
		ann.Kill()
		fmt.Fprintln(bob.In, "/with ann,carl gladly")

		// Only the output for people shows the gap.
		carl = hosttest.StartWithInput(m.T, m.command(b, append([]string{"chat", "--state=carl", "--port=-1", wait}, toBob...)...))
		for carl.Lines.Scan() && !strings.Contains(carl.Lines.Text(), "gladly") {
			m.Log(carl.Lines.Text())
		}
		if line := carl.Lines.Text(); !strings.Contains(line, "after a message from ann") {
			m.Errorf("the reply is shown as %q, without the missing message", line)
		}
	})
}
