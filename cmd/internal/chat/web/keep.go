package web

import (
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// ambiguousTime matches what means seconds or minutes elsewhere, but would be meant as days or months here.
var ambiguousTime = regexp.MustCompile(`^\+?[0-9.,]+ *[mM]?$`)

// ParseKeep parses how long a chat keeps messages: a duration, or "forever". It accepts what talk.KeepText returns.
func ParseKeep(text string) (time.Duration, error) {
	text = strings.TrimSpace(text)
	if strings.EqualFold(text, "forever") {
		return talk.Forever, nil
	}
	keep, err := usertext.ParseDuration(text)
	switch {
	case err != nil || keep <= 0:
		return 0, fmt.Errorf("%q: expected forever, or a positive time of up to 100 years, such as 12h, 90d or 52w", text)
	case ambiguousTime.MatchString(text):
		return 0, fmt.Errorf("%q is ambiguous, and older messages would be deleted: use the unit s, min, h, d or w", text)
	}
	return keep, nil
}

// countExpiring tells the window how many messages a setting would delete.
func (w *Window) countExpiring(r request, reply *frame) error {
	keep, err := ParseKeep(r.Text)
	if err != nil {
		return err
	}
	reply.Count = w.server.chat.Expiring(keep)
	if count, ok := w.server.chat.Earlier().Expiring(keep); ok {
		reply.EarlierCount = &count
	}
	return nil
}

func (w *Window) setKeep(r request, _ *frame) error {
	keep, err := ParseKeep(r.Text)
	if err != nil {
		return err
	}
	if err := w.server.chat.SetKeep(keep); err != nil || !r.Confirmed {
		return forHost(err)
	}
	return forHost(w.server.chat.Earlier().Shorten(keep))
}

// keepFor describes how far back a seat can read the rooms.
func keepFor(chat *talk.Chat, seat *talk.Seat) string {
	if seat.Self().Guest != "" {
		return talk.KeepText(min(chat.Keep(), talk.DefaultKeep))
	}
	return talk.KeepText(chat.Keep())
}
