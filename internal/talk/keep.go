package talk

import (
	"errors"
	"fmt"
	"time"
)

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
	if err := c.save(); err != nil {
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
