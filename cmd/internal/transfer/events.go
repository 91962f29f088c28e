package transfer

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"sync"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// QueueOf passes events from the callbacks of a transfer to the goroutine that prints them.
type QueueOf[E any] struct {
	Events chan E
	Ended  chan struct{}

	isResult func(E) bool
	mu       sync.Mutex
	late     []E // guarded by mu; the results that were reported after Ended
}

// NewQueueOf returns an empty queue. Close Ended when nothing receives from Events anymore. After that, the queue
// keeps only the events for which isResult returns true.
func NewQueueOf[E any](isResult func(E) bool) *QueueOf[E] {
	return &QueueOf[E]{Events: make(chan E, 64), Ended: make(chan struct{}), isResult: isResult}
}

// Queue is the queue of a content.Content.
type Queue = QueueOf[content.Event]

// NewQueue returns an empty Queue.
func NewQueue() *Queue {
	return NewQueueOf(func(ev content.Event) bool { return ev.Kind == content.Delivered || ev.Kind == content.Retracted })
}

// Notify blocks until the event is queued or Ended is closed.
func (t *QueueOf[E]) Notify(ev E) {
	select {
	case <-t.Ended: // It has priority, which keeps the events in order.
	default:
		select {
		case t.Events <- ev:
			return
		case <-t.Ended:
		}
	}
	// A transfer that fails now was only interrupted by the shutdown.
	if t.isResult(ev) {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.late = append(t.late, ev)
	}
}

// Rest returns the events that nobody has received. Call it once their source is closed.
func (t *QueueOf[E]) Rest() (events []E) {
	for range len(t.Events) {
		events = append(events, <-t.Events)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	return append(events, t.late...)
}

// WithContent attaches a content.Content to node while work runs, and passes its events to work. It
// discards the events of the node itself.
func WithContent(ctx context.Context, node *zyre.Node, opt content.Options, work func(context.Context, *content.Content, <-chan content.Event) error) error {
	return withContent(ctx, node, opt, NewQueue(), func(ctx context.Context, c *content.Content, events <-chan content.Event) error {
		defer lifecycle.DropEvents(node)()
		return work(ctx, c, events)
	})
}

// withContent is like WithContent, but uses t, and leaves the events of the node to the caller.
func withContent(ctx context.Context, node *zyre.Node, opt content.Options, t *Queue,
	work func(context.Context, *content.Content, <-chan content.Event) error,
) error {
	opt.Notify = t.Notify
	hooks.Of(&opt).IsNotifySafe = true
	c, err := content.Attach(node, opt)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	err = work(ctx, c, t.Events)
	cancel()
	close(t.Ended)
	closeErr := lifecycle.CloseInTime(c)
	if errors.Is(closeErr, context.DeadlineExceeded) {
		closeErr = errors.New("stopped while files were being transferred; run the command again to resume")
	}
	return errors.Join(err, closeErr)
}

// JSONEvent is the form in which --json prints a transfer event.
type JSONEvent struct {
	Type   string `json:"type"`
	Peer   string `json:"peer,omitempty"`
	Name   string `json:"name,omitempty"`
	Member string `json:"member,omitempty"` // the authenticated name
	Remote string `json:"remote,omitempty"`
	Group  string `json:"group,omitempty"`
	File   string `json:"file"`
	Path   string `json:"path,omitempty"`
	Size   *int64 `json:"size,omitempty"`
	SHA256 string `json:"sha256,omitempty"`
	Label  string `json:"label,omitempty"`
	Offset int64  `json:"offset,omitempty"`
	// Link means that the file is a symbolic link. Its size is the length of the path in it.
	Link bool `json:"link,omitempty"`
	// Deleted means that the event reports the file's deletion.
	Deleted bool   `json:"deleted,omitempty"`
	Reason  string `json:"reason,omitempty"`
}

// JSONOf converts an event for --json.
func JSONOf(ev *content.Event) JSONEvent {
	j := JSONEvent{
		Type: ev.Kind.String(), Name: ev.Name, Member: ev.Member,
		Group: ev.Group, File: ev.File.Path, Path: ev.Path, Offset: ev.Offset, Reason: ev.Reason,
	}
	if !ev.Peer.IsZero() {
		j.Peer = ev.Peer.String()
	}
	if ev.Remote.IsValid() {
		j.Remote = ev.Remote.String()
	}
	j.Link = treeentry.IsLink(ev.File.SHA256)
	j.Deleted = ev.Kind != content.Retracted && ev.File.Deleted
	if ev.Kind != content.Retracted && ev.File.Size != filemq.Unknown && !ev.File.Deleted {
		j.Size = &ev.File.Size
	}
	if !ev.File.SHA256.IsZero() {
		j.SHA256 = ev.File.SHA256.String()
	}
	return j
}

// peerOf returns the peer of an event as text, with its authenticated name if it has one.
func peerOf(ev *content.Event) string { return console.NameWithID(cmp.Or(ev.Member, ev.Name), ev.Peer) }

// Describe returns an event as text that is safe to print on a terminal.
func Describe(ev *content.Event) string {
	words := []string{console.Escape(ev.File.Path)}
	switch {
	case ev.Kind == content.Sent && ev.File.Deleted:
		words = append(words, "deleted")
	case ev.Kind == content.Failed && ev.File.Deleted:
		words = append(words, "deletion")
	case treeentry.IsLink(ev.File.SHA256):
		words = append(words, "link")
	case ev.Kind == content.Delivered || ev.Kind == content.Sent:
		words = append(words, usertext.Size(ev.File.Size))
		if ev.Offset > 0 {
			words = append(words, "("+usertext.Size(ev.File.Size-ev.Offset)+" transferred)")
		}
	}
	preposition := "from"
	if ev.Remote.IsValid() {
		preposition = "to"
	}
	switch {
	case !ev.Peer.IsZero():
		words = append(words, preposition, peerOf(ev))
	case ev.Remote.IsValid():
		words = append(words, preposition, ev.Remote.String())
	}
	if ev.Group != "" {
		words = append(words, "for group "+console.Escape(ev.Group))
	}
	if ev.Reason != "" {
		words = append(words, "("+console.Escape(console.WithoutPackages(ev.Reason))+")")
	}
	return strings.Join(words, " ")
}
