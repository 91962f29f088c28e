package chat

import (
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// checkExport returns an error if a script with --state and without input, whose only purpose is to print the stored
// history, could not read it.
func (c *Session) checkExport() error {
	if !c.isPiped || c.hasInput || c.opt.State == "" || c.talk.History() != talk.Shared {
		return nil
	}
	hasMessages := func(room string) bool { return len(c.seat.Messages(room, 1)) > 0 }
	isInUse := slices.ContainsFunc(talk.MeshDirs(c.opt.State), talk.IsRunning)
	switch dir := c.talk.Dir(); {
	case dir == "" && isInUse:
		return fmt.Errorf("the history was not exported, because another chat is using %s: quit it, and try again", c.opt.State)
	case dir == "":
		return fmt.Errorf("the history was not exported, because %s cannot be used", c.opt.State)
	case isBesideOther(dir) && !slices.ContainsFunc(c.talk.Rooms(), hasMessages):
		return fmt.Errorf("the export is empty, and the chat that is using %s has other security options or "+
			"another cluster: quit it, and pass its options to export its history", c.opt.State)
	case c.opt.OwnState != "" && !c.talk.IsEncrypted() && !slices.ContainsFunc(c.talk.Rooms(), hasMessages):
		c.note("The export is empty. Your own chat is encrypted, and this one is not: to export yours, quit it "+
			"and pass --state %s.", console.Escape(c.opt.OwnState))
	}
	return nil
}
