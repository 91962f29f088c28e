//go:build long && unix

package releases

import "testing"

func TestPublishToBetweenReleases(t *testing.T) {
	for name, receiver := range map[string][]string{"receive": {"receive", "inbox"}, "chat": {"chat", "--inbox=inbox", wait}} {
		t.Run(name, func(t *testing.T) {
			bothWays(t, func(m *mesh, a, b string) {
				m.write("plan", []byte("north"))
				early := m.join(a, "publish", "plan", "--to=ann")
				m.join(b, append(receiver, "--name=ann")...)
				early.Finish(fields{"type": "DONE"})
				m.expectFile("inbox/plan", "north")
				m.write("plan", []byte("south-west"))
				m.start(a, "publish", "plan", "--to=ann").Finish(fields{"type": "DONE"})
				m.expectFile("inbox/plan", "south-west")
			})
		})
	}
}
