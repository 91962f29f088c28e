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

// minShoutLimits is the minimum that every member of a group must accept. A member that announces
// lower limits is sent such a SHOUT anyway, so that it cannot silence the group.
var minShoutLimits = messageLimits{64 << 10, 64}

// messageLimits is how large a message may be.
type messageLimits struct {
	bytes  int // of content, all frames together
	frames int // of content
}

func (e *Engine) messageLimits() messageLimits {
	return messageLimits{e.cfg.Limits.Message, e.cfg.Limits.Frames}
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

// checkMembers returns ErrTooLarge if a member of a group does not accept a SHOUT.
func checkMembers(members []*peer, frames, bytes int) error {
	if bytes <= minShoutLimits.bytes && frames <= minShoutLimits.frames {
		return nil
	}
	for _, p := range members {
		l := messageLimits{max(p.profile.limits.bytes, minShoutLimits.bytes), max(p.profile.limits.frames, minShoutLimits.frames)}
		if err := l.check(p.profile.name, frames, bytes); err != nil {
			return err
		}
	}
	return nil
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
