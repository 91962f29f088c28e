package chat

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
)

const (
	appName = "Zyre Chat"
	// maxWaiting limits the topics that wait to be shown or removed.
	maxWaiting = 2 * maxShown
	// maxShown limits the notifications that respond to a click, and can be withdrawn.
	maxShown = 256
	// showInterval is the minimum interval between two notifications.
	showInterval = time.Second
	// showTimeout limits the wait for the system.
	showTimeout = 10 * time.Second
)

// ErrNoDesktop means that the process does not run in a desktop session.
var ErrNoDesktop = errors.New("there is no desktop session")

// A Notification is plain text in UTF-8, without control characters.
type Notification struct {
	Topic       string // it replaces an earlier one with the same topic, where the system supports that
	Origin      string // who has caused it; a flood displaces and delays only notifications of its own origin
	Subject     string // identifies it for Withdraw
	Title, Body string
	OnClick     func() // must not block; not supported on macOS

	id          uint32 // set once it is shown
	isWithdrawn bool
	isObsolete  bool // it must be removed even if its waiting replacement is withdrawn too
}

// A Notifier shows notifications in the background. Its methods may be called concurrently.
type Notifier struct {
	due chan struct{}

	mu             sync.Mutex
	waiting, shown []Notification // oldest first
	lastOrigin     string
}

// NewNotifier returns a notifier, which shows nothing until Run is called.
func NewNotifier() *Notifier { return &Notifier{due: make(chan struct{}, 1)} }

// Show queues a notification. It never blocks.
func (n *Notifier) Show(note Notification) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.queue(note)
}

// Withdraw cancels a waiting notification. On D-Bus, it also removes one that is shown.
func (n *Notifier) Withdraw(subject string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.waiting = slices.DeleteFunc(n.waiting, func(note Notification) bool { return note.Subject == subject })
	for i := range n.shown {
		note := &n.shown[i]
		note.isObsolete = note.isObsolete || note.Subject == subject
		if note.isObsolete && !slices.ContainsFunc(n.waiting, note.hasSameTopic) {
			n.queue(Notification{Topic: note.Topic, Origin: note.Origin, isWithdrawn: true})
		}
	}
}

// Subjects returns the subjects of the notifications that are waiting or shown.
func (n *Notifier) Subjects() (subjects []string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, note := range slices.Concat(n.waiting, n.shown) {
		if !note.isWithdrawn {
			subjects = append(subjects, note.Subject)
		}
	}
	return subjects
}

// queue wakes Run for a notification. The caller must hold mu.
func (n *Notifier) queue(note Notification) {
	n.waiting = put(n.waiting, note, maxWaiting)
	clock.Wake(n.due)
}

// put replaces the notification with the same topic, or appends note. At the limit, it drops the oldest
// notification of the origin that has the most.
func put(notes []Notification, note Notification, limit int) []Notification {
	if i := slices.IndexFunc(notes, note.hasSameTopic); i >= 0 {
		notes[i] = note
		return notes
	}
	notes = append(notes, note)
	if len(notes) <= limit {
		return notes
	}
	counts := map[string]int{}
	most := 0
	for _, other := range notes {
		counts[other.Origin]++
		most = max(most, counts[other.Origin])
	}
	i := slices.IndexFunc(notes, func(other Notification) bool { return counts[other.Origin] == most })
	return slices.Delete(notes, i, i+1)
}

func (note Notification) hasSameTopic(other Notification) bool { return note.Topic == other.Topic }

// Run shows notifications until ctx ends. It reports the first of each series of failures.
func (n *Notifier) Run(ctx context.Context, report func(error)) {
	sys := system{onClick: n.click}
	defer sys.close()
	isFailing := false
	for ctx.Err() == nil {
		note, ok := n.next()
		if !ok {
			select {
			case <-n.due:
			case <-ctx.Done():
			}
			continue
		}
		if note.isWithdrawn {
			sys.hide(note.id)
			continue
		}
		err := sys.show(ctx, &note)
		if err != nil && !isFailing && ctx.Err() == nil {
			report(err)
		}
		isFailing = err != nil
		n.remember(note)
		_ = clock.Sleep(ctx, showInterval)
	}
}

// next takes a waiting notification, and gives it the id of the one that it replaces. Removals come first,
// and origins take turns.
func (n *Notifier) next() (Notification, bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if len(n.waiting) == 0 {
		return Notification{}, false
	}
	first := slices.IndexFunc(n.waiting, func(note Notification) bool { return note.isWithdrawn })
	if first < 0 {
		first = max(0, slices.IndexFunc(n.waiting, func(note Notification) bool { return note.Origin != n.lastOrigin }))
	}
	note := n.waiting[first]
	n.waiting = slices.Delete(n.waiting, first, first+1)
	if i := slices.IndexFunc(n.shown, note.hasSameTopic); i >= 0 {
		note.id = n.shown[i].id
		n.shown = slices.Delete(n.shown, i, i+1)
	}
	if !note.isWithdrawn {
		n.lastOrigin = note.Origin
		n.shown = put(n.shown, note, maxShown) // Withdraw must find it while it is being shown
	}
	return note, true
}

func (n *Notifier) remember(note Notification) {
	n.mu.Lock()
	defer n.mu.Unlock()
	// A notification server reuses IDs after a restart.
	n.shown = slices.DeleteFunc(n.shown, func(old Notification) bool { return old.id == note.id })
	n.shown = put(n.shown, note, maxShown)
}

func (n *Notifier) click(id uint32) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, note := range n.shown {
		if note.id == id && note.OnClick != nil {
			note.OnClick()
		}
	}
}

// Alert shows one notification and waits for the system, for a process that is about to exit.
func Alert(ctx context.Context, title, body string) error {
	sys := system{onClick: func(uint32) {}}
	defer sys.close()
	return sys.show(ctx, &Notification{Title: title, Body: body})
}
