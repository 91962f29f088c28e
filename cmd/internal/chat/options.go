package chat

import (
	"context"
	"io"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/chat/web"
	"github.com/zyremesh/go-zyre/cmd/internal/pathmtu"
	"github.com/zyremesh/go-zyre/cmd/internal/secrets"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/zyre"
)

// Options configure a Session.
type Options struct {
	Stdout, Stderr io.Writer
	// JSON prints events as JSON lines on Stdout, and notices on Stderr.
	JSON bool
	// Wait is how long piped input waits for the first peer, and for receivers to request its files.
	Wait time.Duration
	// Web configures the page for guests. There is no page if its Address is empty.
	Web web.Options
	// Open shows the user's own window in the browser. The session then keeps running after piped
	// input has ended.
	Open bool
	// Background, with Open, starts no browser.
	Background bool
	// State is the value of --state.
	State string
	// OwnState is the state directory of the user's encrypted chat, if this is an export without security options.
	OwnState string
	// Autostart is what the window's switch turns on and off.
	Autostart Autostart
	// Encryption is what the window shows and may change of the passphrase.
	Encryption Encryption
	// Handover, if not nil, is the window of the session that this one replaces. No browser is started then.
	Handover *web.Handover
	// Notices are shown at the start, both in the terminal and in the window.
	Notices []string
	// OtherPassphrase warns that the chat may have been given an outdated passphrase, unless it is empty.
	OtherPassphrase string
	// HasNoInput means that nobody can type, as after a start from a desktop menu. With Open, the session then
	// prints no messages, because its output would end up in the system log.
	HasNoInput bool
	// GuestHost is the listen address of a guest page that is started from the window; "" means all
	// interfaces.
	GuestHost string
	// Content configures transfers to and from inboxes. The session sets Notify.
	Content content.Options
	// Secrets returns the files that the chat refuses to send. It is called for each offer, because the chat
	// creates and replaces some of them while it runs. If it is nil, only stored secrets are refused.
	Secrets func() secrets.Set
	// Warning is shown after the welcome message, unless it is empty.
	Warning string
	// MTU detects file transfers that an MTU black hole has stalled.
	MTU *pathmtu.Watch
	// AwaitRoster waits until a node that has just started has had time to fetch the newest roster.
	AwaitRoster func(context.Context, *zyre.Node)
}

func (o *Options) currentSecrets() secrets.Set {
	if o.Secrets == nil {
		return secrets.Set{}
	}
	return o.Secrets()
}
