package engine

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
)

// On a slow link, a server cannot answer before the whole cache has arrived.
func TestALargeSubscriptionGetsMoreTimeForItsAnswer(t *testing.T) {
	const usual = silentIntervals * DefaultInterval
	for _, c := range []struct {
		name       string
		files      int // each has 50 bytes in the cache
		isAnswered bool
		timeout    time.Duration
	}{
		{"small", 1, false, usual},
		{"24 KiB", 500, false, usual + 24*time.Second},
		{"97 KiB", 2000, false, usual + time.Minute},
		{"answered", 500, true, usual},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := new(script)
			play := func(command string) string { return s.do(enginetest.Read(t, command)) }
			var files strings.Builder
			for i := range c.files {
				fmt.Fprintf(&files, " f%04d=1@1", i)
			}
			play("client")
			play("0s subscribe sub0 /")
			play("0s up link1")
			play("0s read link1 | OHAI-OK")
			play("0s prepared sub0 #1" + files.String())
			if c.isAnswered {
				play("0s read link1 | ICANHAZ-OK")
			}
			const closes = "close link1: silent"
			if effects := play(fmt.Sprint("run ", c.timeout)); strings.Contains(effects, closes) {
				t.Fatalf("the client has disconnected before %s:\n%s", c.timeout, effects)
			}
			if effects := play(fmt.Sprint("run ", c.timeout+time.Second)); !strings.Contains(effects, closes) {
				t.Errorf("the client still waits after %s", c.timeout)
			}
		})
	}
}
