package node

import (
	"errors"
	"fmt"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// checkState checks the invariants that must hold after each input of a script.
func checkState(e *Engine, now mono.Time) error {
	if e.stopping {
		return nil // a stopped engine is not reused
	}
	return errors.Join(checkSchedule(e, now), checkCharges(e))
}

// checkSchedule checks that no deadline of a peer can pass without a tick that checks that peer.
func checkSchedule(e *Engine, now mono.Time) error {
	for _, p := range e.peers.sorted {
		at := e.deadline(p)
		isPingNext := at == p.pingDue(e.timing()) // tickPeers finds a silent peer without nextCheck
		switch nextCheck := p.deadlines.nextCheck; {
		case nextCheck > at && !isPingNext:
			return fmt.Errorf("%s is due at %s, but ticks skip it until %s", short(p.id), at, nextCheck)
		case nextCheck > longAgo && !p.isIdle():
			return fmt.Errorf("%s is not idle, but ticks skip it until %s", short(p.id), nextCheck)
		case e.ticks.minGap == 0 && at > now && e.Next() > at:
			return fmt.Errorf("%s is due at %s, but the next tick is at %s", short(p.id), at, e.Next())
		}
	}
	return nil
}
