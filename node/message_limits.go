package node

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/zyremesh/go-zyre/zre"
)

// limitsHeader announces Limits.Message and Limits.Frames, separated by a comma, to go-zyre peers.
// A message that exceeds them would end the session.
const limitsHeader = "X-ZYRE-LIMITS"

// minShoutLimits is the size up to which a SHOUT is never refused because of a member's limits.
var minShoutLimits = messageLimits{64 << 10, 64}

// messageLimits is how large a message may be.
type messageLimits struct {
	bytes  int // total size of the content frames
	frames int // number of content frames
}

func (c *Config) messageLimits() messageLimits {
	return messageLimits{c.Limits.Message, c.Limits.Frames}
}

func (l messageLimits) header() zre.Header {
	return zre.Header{Name: limitsHeader, Value: fmt.Sprintf("%d,%d", l.bytes, l.frames)}
}

// within returns l, lowered to the limits announced in a HELLO.
func (l messageLimits) within(h *zre.Hello) messageLimits {
	text, _ := h.Headers.Get(limitsHeader)
	bytes, frames, _ := strings.Cut(text, ",")
	if n, err := strconv.Atoi(bytes); err == nil && n > 0 {
		l.bytes = min(l.bytes, n)
	}
	if n, err := strconv.Atoi(frames); err == nil && n > 0 {
		l.frames = min(l.frames, n)
	}
	return l
}

// MaxMessage returns the content size of the largest whisper that can be sent to a peer, or 0 if the
// peer is unknown.
func (e *Engine) MaxMessage(id zre.ID) int {
	if p := e.peers.get(id); p != nil {
		return p.profile.limits.bytes
	}
	return 0
}

// checkMembers returns ErrTooLarge if a SHOUT exceeds the limits of every member of a group. If any
// member accepts it, all are sent it, so that no member can keep a message from the others. A member
// whose limits it exceeds then ends its session, and both sides report EXIT.
func checkMembers(members []*peer, frames, bytes int) error {
	var err error
	for _, p := range members {
		err = p.profile.limits.forShouts().check(p.profile.name, frames, bytes)
		if err == nil {
			break
		}
	}
	return err
}

// noteExceededLimits logs the members for which a SHOUT that checkMembers has allowed is too large.
func noteExceededLimits(members []*peer, frames, bytes int, fx *Effects) {
	if minShoutLimits.allows(frames, bytes) {
		return
	}
	for _, p := range members {
		if err := p.profile.limits.check(p.profile.name, frames, bytes); err != nil {
			fx.note(p.id, "a shout exceeds the limits of this member, which will end its session", err.Error())
		}
	}
}

func (l messageLimits) allows(frames, bytes int) bool { return frames <= l.frames && bytes <= l.bytes }

// forShouts returns l, raised to minShoutLimits.
func (l messageLimits) forShouts() messageLimits {
	return messageLimits{max(l.bytes, minShoutLimits.bytes), max(l.frames, minShoutLimits.frames)}
}

// check returns ErrTooLarge, naming the limit and the node that has it, if a message is over
// a limit.
func (l messageLimits) check(node string, frames, bytes int) error {
	switch {
	case frames > l.frames:
		return fmt.Errorf("%w: %d frames, but Limits.Frames is %d at %s", ErrTooLarge, frames, l.frames, node)
	case bytes > l.bytes:
		return fmt.Errorf("%w: %d bytes, but Limits.Message is %d at %s", ErrTooLarge, bytes, l.bytes, node)
	}
	return nil
}
