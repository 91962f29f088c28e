package node

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestHelloIsRepeatedLaterOnlyIfAReverseConnectionMayBeNeeded(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*peer)
		want   time.Duration
	}{
		"direct":      {func(*peer) {}, 14 * time.Second},
		"third party": {func(p *peer) { p.mailbox.acceptsPreambles = false }, 7 * time.Second},
		"relayed":     {func(p *peer) { p.mailbox.path = Relayed }, 7 * time.Second},
		"reverse":     {func(p *peer) { p.mailbox.path = Reverse }, 7 * time.Second},
		"its HELLO has arrived": {func(p *peer) {
			p.recv.helloReceived = true
			p.hello.unconfirmed = true
		}, 7 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			p := directPeer(1)
			p.session = sessionDialing
			p.hello.sentAt = 0
			p.rtt.sustained = time.Second
			c.change(p)
			check.Equal(t, "time until HELLO is repeated", p.helloDeadline().Sub(p.hello.sentAt), c.want)
		})
	}
}

func TestOnlyThePeersOwnKeyEndsTheWaitForItsHello(t *testing.T) {
	for key, want := range map[curve.Key]time.Duration{{1}: helloTimeout, {2}: thirdPartyHelloTimeout} {
		p := directPeer(1)
		p.session = sessionDialing
		p.key = curve.Key{1}
		p.hello.sentAt = 0
		p.mailbox.answerWait.extend(helloTimeout)
		new(Engine).noteMissedHello(mono.Time(helloTimeout), p, &inbound{key: key})
		check.Equal(t, "time until HELLO is repeated", p.helloDeadline().Sub(0), want)
	}
}
