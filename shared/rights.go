package shared

import (
	"context"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/shared/internal/member"
	"github.com/zyremesh/go-zyre/zyre"
)

// codeDenied is the code of a write that the rules do not allow.
const codeDenied = 403

// readRules passes the node's roster to the machine if it has changed. It runs before each input, so
// that no entry is checked against outdated rules. The caller must hold mu.
func (sm *Map) readRules(now mono.Time) {
	policy := sm.guard.Policy()
	if policy == sm.policy || !policy.IsRoster() {
		return
	}
	sm.policy = policy
	sm.machine.SetRules(now, func(key curve.Key) member.Rights { return policy.OnMap(key, sm.name) })
}

// sender returns a peer with its key. Call it while the peer's message is being delivered.
func (sm *Map) sender(id zyre.ID) member.Sender {
	return member.Sender{ID: id, Key: sm.guard.Key(id)}
}

func callerOf(r *service.Request) member.Sender { return member.Sender{ID: r.Caller, Key: r.CallerKey} }

// awaitRoster waits for the node to catch up with its peers' roster if the current rules would deny the
// write.
func (sm *Map) awaitRoster(ctx context.Context, key string) {
	if sm.hasRoster && !sm.guard.Policy().OnMap(sm.key, sm.name).Writes(key) {
		_ = sm.guard.CheckOwn(ctx, access.Write, sm.name+"/"+key) // The machine makes the actual decision.
	}
}

// logRefusals logs denied writes to the node's logger, which never blocks.
func (sm *Map) logRefusals(refusals []member.Refusal) {
	for _, r := range refusals {
		_ = sm.guard.Check(r.From, access.Write, sm.name+"/"+r.Key) // Called only to log the denial.
	}
}
