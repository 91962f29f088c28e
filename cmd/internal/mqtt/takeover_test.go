package mqtt

import (
	"io"
	"testing"
	"time"

	"github.com/eclipse/paho.golang/packets"
)

func TestTakeovers(t *testing.T) {
	// A connection is closed (c), ends on a retried message (r), is taken over (t), or ends with a
	// shutdown (s). A capital letter means that a warning is due, and "-" that two minutes pass.
	for _, events := range []string{"ccCcc", "cc-cc", "crrrrcc", "ccscc", "Ttt-T"} {
		var detector takeovers
		now := time.Now()
		for i, event := range events {
			var err error
			switch event {
			case '-':
				now = now.Add(2 * remindInterval)
				continue
			case 't', 'T':
				err = disconnectError(packets.DisconnectSessionTakenOver)
			case 's':
				err = disconnectError(packets.DisconnectServerShuttingDown)
			default:
				err = io.EOF
			}
			if got := detector.ended(now, err, event == 'r'); got != (event < 'a') {
				t.Errorf("%s: got %t for event %d", events, got, i)
			}
		}
	}
}
