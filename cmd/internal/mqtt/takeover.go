package mqtt

import (
	"errors"
	"fmt"
	"time"

	"github.com/eclipse/paho.golang/packets"
)

// suspiciousCloses is how many connections in a row the broker must close without a reason, each within
// remindInterval of the last, before the bridge suspects its client ID.
const suspiciousCloses = 3

// disconnectError is the reason code of a DISCONNECT from the broker.
type disconnectError byte

func (code disconnectError) Error() string {
	return "the broker disconnected: " + reasonText(byte(code), (&packets.Disconnect{ReasonCode: byte(code)}).Reason())
}

// takeovers detects that another client has the bridge's client ID. A broker gives the session to
// whichever has connected last, and many brokers close the other's connection without a reason.
type takeovers struct {
	closes   int
	closedAt time.Time
	warnedAt time.Time
}

// ended records why a connection has ended, and reports whether a warning is due. isExplained is true
// if a message that the bridge has sent is the likely cause.
func (t *takeovers) ended(now time.Time, err error, isExplained bool) bool {
	code, hasReason := errors.AsType[disconnectError](err)
	if now.Sub(t.closedAt) > remindInterval {
		t.closes = 0
	}
	t.closedAt = now
	t.closes++
	if hasReason || isExplained {
		t.closes = 0
	}
	isTakenOver := code == packets.DisconnectSessionTakenOver || t.closes >= suspiciousCloses
	if !isTakenOver || now.Sub(t.warnedAt) < remindInterval {
		return false
	}
	t.warnedAt = now
	return true
}

// checkClientID warns if the end of a connection suggests that --client-id is not unique.
func (b *bridge) checkClientID(err error, isExplained bool) {
	if id := b.cfg.Broker.ClientID; id != "" && b.takeovers.ended(time.Now(), err, isExplained) {
		b.warn(fmt.Sprintf("another client seems to be using the client ID %q, so the broker disconnects them in turn and "+
			"imports are lost; give each bridge its own --client-id, or omit the flag", id))
	}
}
