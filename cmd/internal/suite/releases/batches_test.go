//go:build long && unix

package releases

import (
	"bytes"
	"testing"
)

// The image is large enough for receivers to pass it on to each other.
func TestReleasedReceiversObeyBatches(t *testing.T) {
	withRelease(t, func(m *mesh, old string) {
		for _, name := range []string{"a", "b", "c", "other"} {
			m.join(old, "receive", name, "--name="+name, "--", "sh", "-c", `printf x >> flashed; grep -q good`)
		}
		publish := []string{"publish", "fw", "--expect=a,b,c", "--batch=1", wait}
		m.write("fw", bytes.Repeat([]byte("poor\n"), 1<<20))
		if err := m.start(current, publish...).Wait(fields{"type": "RESULTS", "stopped": true}); err == nil {
			m.Error("a stopped roll-out has succeeded")
		}
		m.expectFile("flashed", "x")
		m.write("fw", bytes.Repeat([]byte("good\n"), 1<<20))
		m.start(current, publish...).Finish(fields{"type": "RESULTS", "ok": true})
		m.expectFile("flashed", "xxxx")
	})
}
