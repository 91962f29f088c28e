package chat

import (
	"context"
	"io"
	"time"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/app/chat/web"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/diagnosis/pathmtu"
	"github.com/zyremesh/go-zyre/service"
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
	// Content configures transfers to and from inboxes. The session sets Notify.
	Content content.Options
	// Warning is shown after the welcome message, unless it is empty.
	Warning string
	// MTU detects file transfers that an MTU black hole has stalled.
	MTU *pathmtu.Watch
	// AwaitRoster waits until a node that has just started has had time to fetch the newest roster.
	AwaitRoster func(context.Context, *zyre.Node)
	Publishing  Publishing
}

// Publishing is the behavior that the chat shares with the commands publish and receive, so that a
// transfer is checked and reported in the same way everywhere.
type Publishing struct {
	// Check returns the size of a file, or the reason why it cannot be published.
	Check func(path string) (size int64, err error)
	// TakeOffers accepts files that are addressed to this node alone, until stop is called.
	TakeOffers func(*service.Mesh, *content.Content) (stop func(), err error)
	// Describe returns a transfer event as text that is safe for a terminal.
	Describe func(*content.Event) string
	// PrintJSON prints a transfer event as a JSON line.
	PrintJSON func(*console.Printer, *content.Event)
}
