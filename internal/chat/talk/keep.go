package talk

import (
	"errors"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
)

// A ShorterKeepError means that Options.Keep would delete stored messages. Start has deleted none.
type ShorterKeepError struct {
	From, To time.Duration
	Count    int
}

func (e *ShorterKeepError) Error() string {
	return fmt.Sprintf("keeping messages for %s instead of %s deletes %s here", KeepText(e.To), KeepText(e.From), usertext.Count(e.Count, "older message"))
}

// checkShorterKeep implements Options.AsksBeforeErasing and IsKeepConfirmed, before the chat runs. It clears a Keep
// that must not apply.
func (c *Chat) checkShorterKeep(opt *Options) error {
	if opt.IsKeepConfirmed || opt.Keep == 0 || opt.Keep >= c.history.Keep() {
		return nil
	}
	switch {
	case opt.AsksBeforeErasing:
		if count := c.history.Expiring(opt.Keep, c.readers()); count > 0 || c.wasLeft() {
			return &ShorterKeepError{From: c.history.Keep(), To: opt.Keep, Count: count}
		}
	case c.wasLeft() && !opt.Embedded: // a program has no way to confirm
		opt.Keep = 0
		c.notice("--keep was not applied, because it would shorten the history from before your change of passphrase or roster. " +
			"To confirm that, run this command on a terminal.")
	}
	return nil
}

// warnOfUnits warns of a setting such as Keep: 90, which is in nanoseconds, before the chat runs.
func (c *Chat) warnOfUnits() {
	if keep := c.history.Keep(); keep < time.Second {
		c.notice("This chat keeps messages for only %v, so it deletes each within a second. Check the unit: "+
			"a time.Duration counts nanoseconds, and 90 days are 90*24*time.Hour, or --keep 90d.", keep)
	}
}

// Keep returns how long the chat stores messages other than notes.
func (c *Chat) Keep() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.history.Keep()
}

// SetKeep changes and saves how long the chat stores messages. It deletes those that are older, which Expiring
// counts in advance.
func (c *Chat) SetKeep(keep time.Duration) error {
	switch {
	case keep <= 0:
		return errors.New("the time to keep messages must be greater than 0")
	case !c.hasHistory():
		return errors.New("this chat stores no history")
	}
	c.mu.Lock()
	err := c.host.checkSeated()
	if err == nil {
		c.apply(c.history.SetKeep(keep, c.readers()))
		c.cleanUp()
		c.emit(Event{Kind: PeopleChanged})
	}
	c.mu.Unlock()
	if err != nil {
		return err
	}
	if err := c.Save(); err != nil {
		return fmt.Errorf("the setting applies, but is not saved yet: %w", err)
	}
	return nil
}

// Expiring returns the number of messages that SetKeep(keep) would delete now.
func (c *Chat) Expiring(keep time.Duration) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.history.Expiring(keep, c.readers())
}
