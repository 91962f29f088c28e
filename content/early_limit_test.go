package content

import (
	"fmt"
	"testing"

	"github.com/zyremesh/go-zyre/filemq"
)

func TestEarlyDownloadsAreLimitedPerSender(t *testing.T) {
	c := newIncomingFiles(nil)
	defer c.close()
	for _, sender := range []string{"guest", "ann"} {
		in := &inbox{rights: &rights{c: new(Content)}, sender: sender} // It has no slots, so every download waits.
		for i := range 2 * maxEarly {
			c.begin(in, fmt.Sprint(sender, i), &filemq.Entry{Size: minSizeForPieces}, filemq.Origin{})
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.files) != 2*maxEarly {
		t.Errorf("two senders have %d early downloads, want %d each", len(c.files), maxEarly)
	}
}
