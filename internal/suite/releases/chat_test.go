//go:build unix

package releases

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/zyretest"
)

func TestChatHistoryBetweenReleases(t *testing.T) {
	bothWays(t, "chat history", func(m *mesh, a, b string) {
		ann := m.join(a, "chat", "--name=ann", "--state=ann", wait)
		witness := m.keep(a, "chat", "--name=witness", wait)
		m.write("plan.txt", []byte("draft"))
		fmt.Fprint(ann.In, "before\n/file plan.txt\n")
		witness.Expect(fields{"type": "SHOUT", "frames": []string{"before"}})
		witness.Expect(fields{"type": "SHOUT", "frames": []string{""}})
		m.endInput(witness)

		// A latecomer gets the history and the attachment from the other program.
		check(m.T, os.Mkdir(filepath.Join(m.dir, "Downloads"), 0o700))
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
