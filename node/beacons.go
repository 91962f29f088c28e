package node

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// beaconClock schedules this node's beacons. After a change, one is sent immediately and repeated
// soon, since Wi-Fi loses broadcasts. Otherwise there is one each interval.
type beaconClock struct {
	nextAt     mono.Time // when the next beacon is due
	sentAt     mono.Time // when the last one was sent
	burstLeft  int       // beacons still to come in a burst; 0 to 3
	isAsked    bool      // a leaf has requested the next one
	answeredAt mono.Time // when the last requested one was sent
}

func (c *beaconClock) start(now mono.Time) {
	c.sentAt = now.Add(-time.Hour)
	c.answeredAt = c.sentAt
	c.startBurst(now, minBeaconInterval)
}

// startBurst is like advance, and repeats that beacon twice.
func (c *beaconClock) startBurst(now mono.Time, gap time.Duration) {
	c.burstLeft = 3
	c.advance(now, gap)
}

// advance moves the next beacon forward, but not closer than gap to the last one.
func (c *beaconClock) advance(now mono.Time, gap time.Duration) {
	c.nextAt = c.nextAt.Min(max(now, c.sentAt.Add(gap)))
}

// advertiseSoon starts a burst of beacons.
func (e *Engine) advertiseSoon(now mono.Time) {
	e.beaconClock.startBurst(now, e.timing().beaconSpacing())
	e.ticks.wake(e.beaconClock.nextAt)
}

// beaconSpacing returns the minimum time between two beacons. It grows with the mesh, because all
// nodes receive every beacon. A new node is dialed in response to its own beacon, and does not need
// to receive ours.
func (t timing) beaconSpacing() time.Duration {
	return max(minBeaconInterval, min(minBeaconIntervalPerPeer*time.Duration(t.peers), t.cfg.promptInterval()))
}

// tickBeacons sends a beacon if one is due. RFC 36, "Node Discovery and Presence".
func (e *Engine) tickBeacons(now mono.Time, fx *Effects) {
	if !e.cfg.sendsBeacons() {
		return
	}
	c := &e.beaconClock
	if now >= c.nextAt {
		fx.Beacons = append(fx.Beacons, Beacon{Port: e.cfg.Port})
		// Beacons come up to a sixteenth early, and those of low-power mode must all be able to answer.
		if c.isAsked && now.Sub(c.answeredAt) >= LowPowerInterval*7/8 {
			fx.AnswersRequest = true
			c.isAsked = false
			c.answeredAt = now
		}
		c.sentAt = now
		gap := e.idleBeaconInterval(now)
		if c.burstLeft > 1 {
			gap = min(gap, e.timing().beaconSpacing()*time.Duration(4-c.burstLeft))
		}
		c.burstLeft = max(0, c.burstLeft-1)
		c.nextAt = now.Add(gap)
	}
	e.ticks.wake(c.nextAt)
}

// idleBeaconInterval returns the time to the next beacon while nothing changes: Interval, or
// at random a sixteenth less, so that nodes that started together drift apart. The beacon is
// due at a multiple of that sixteenth, so the nodes of one process often wake up together.
func (e *Engine) idleBeaconInterval(now mono.Time) time.Duration {
	interval := e.beaconInterval()
	if e.cfg.LowPower && e.cfg.hasSlowBeacons() && now < e.search.endsAt {
		interval = LowPowerInterval // leaves that have other peers request nothing
	}
	step := max(1, interval/16)
	at := now.Add(interval).Truncate(step)
	return at.Add(-step * time.Duration(e.rng.IntN(2))).Sub(now)
}
