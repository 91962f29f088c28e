//go:build long

package windows

import (
	"slices"
	"strings"
	"testing"
)

func TestChat(t *testing.T) {
	bothWays(t, func(m *mesh, a, b system) {
		script := func(on system, name, lines string, flags ...string) string {
			cmd := m.command(on, slices.Concat([]string{"chat", "--name=" + name, "--state=" + name}, flags, m.flags)...)
			cmd.Stdin = strings.NewReader(lines)
			return m.output(cmd, 0)
		}
		m.write("plan.txt", []byte("draft"))
		script(a, "ann", "grüß dich\r\n/file plan.txt\r\n", "--wait=1ms")
		ann := m.join(a, "chat", "--state=ann", "--web=127.0.0.1:0")
		ann.Expect(fields{"type": "HISTORY", "name": "ann", "frames": []string{"grüß dich"}})
		script(b, "bob", "/get\n/w ann thanks\n", "--inbox=inbox", wait)
		ann.Expect(fields{"type": "WHISPER", "name": "bob", "frames": []string{"thanks"}})
		if !m.has("inbox/plan.txt", []byte("draft")) {
			m.Error("the attachment has not arrived")
		}
	})
}
