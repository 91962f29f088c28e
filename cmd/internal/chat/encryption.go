package chat

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/chat/web"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// Encryption describes the passphrase of a session, for its window.
type Encryption struct {
	store   passphraseStore
	cluster string
	current string // the saved passphrase, if it is the only security of the chat
	lock    string // why the window cannot change the passphrase, or ""
}

// A restart is what a session leaves for the one that continues with a new passphrase.
type restart struct {
	window  *web.Handover
	notices []string
}

func (w *controls) EncryptionLock() string { return w.session.opt.Encryption.lock }

func (w *controls) Passphrases() (current string, earlier []string) {
	e := w.session.opt.Encryption
	if e.lock != "" {
		return e.current, nil
	}
	earlier, err := e.store.list()
	if err != nil {
		w.session.notify("Earlier passphrases may be missing: " + err.Error() + ".")
	}
	return e.current, slices.DeleteFunc(earlier, func(other string) bool { return other == e.current })
}

func (w *controls) LastUse(passphrase string) time.Time {
	e := w.session.opt.Encryption
	return talk.LastUse(string(e.store), e.cluster, passphrase)
}

// SetPassphrase saves the passphrase first, so that a failure leaves the chat running as it is.
func (w *controls) SetPassphrase(passphrase string) error {
	c := w.session
	return w.call(func() error {
		if err := c.checkSwitch(passphrase); err != nil {
			return err
		}
		store := c.opt.Encryption.store
		if err := store.set(passphrase); err != nil {
			return fmt.Errorf("the passphrase was not saved, so nothing has changed: %w", err)
		}
		c.restart = &restart{window: c.window.HandOver()}
		if err := c.opt.Autostart.item().addPassphrase(store.path()); err != nil {
			c.restart.notices = []string{"Turn on starting at login again in Settings, because it could not be updated: " + err.Error() + "."}
		}
		_ = c.talk.EndLinks() // in case the next session never starts; that one reports a failure
		port, _ := c.window.GuestPort()
		c.window.SetGuestPort(port, false)
		if c.server != nil {
			c.server.AnnounceSwitch()
		}
		c.note("You set a passphrase in your window. The chat restarts with it.")
		c.stop()
		return nil
	})
}

// checkSwitch returns an error unless the session may switch to a passphrase now.
func (c *Session) checkSwitch(passphrase string) error {
	e := c.opt.Encryption
	switch {
	case e.lock != "":
		return errors.New(e.lock)
	case c.restart != nil:
		return errors.New("the passphrase was just changed in another window")
	case passphrase == e.current:
		return errors.New("this chat already uses that passphrase")
	case hasDefaultRoster():
		return errors.New("you are a member of a roster, which a passphrase would replace: to use it, quit and run zyre chat --open")
	case c.isPiped && !c.isService:
		return errors.New("a script is running this chat: pass --secret-file to it")
	case isBesideOther(c.talk.Dir()):
		return errors.New("you have another chat running with the same state directory: quit one of them first")
	}
	return nil
}

func (item LoginItem) hasSecurity() bool {
	return slices.ContainsFunc(securityFlags, func(name string) bool { return item.HasValue("--" + name + "=") })
}

// addPassphrase makes an item start with a passphrase file. It leaves the item alone if that has security
// options. It removes one that it cannot stop from turning encryption off.
func (item LoginItem) addPassphrase(path string) error {
	const prefix = "--" + secretFlag + "="
	switch {
	case !item.Has() || item.hasSecurity():
		return nil
	case item.isBlocked() && item.Has(prefix):
		return item.Disable() // writing it could undo the user's choice in the system's settings
	case item.isBlocked():
		return nil // without the flag, it uses the saved passphrase
	}
	err := item.replaceArg(prefix, prefix+path)
	if err != nil && item.Has(prefix) {
		return errors.Join(err, item.Disable())
	}
	return err
}
