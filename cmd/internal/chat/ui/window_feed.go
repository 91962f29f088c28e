package ui

import (
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// maxItems limits the notices in a window and, separately, the messages from other rooms.
const maxItems = 2000

// A feed contains what a window shows in addition to the messages in package talk. It decouples the two:
// the session writes to it without waiting for the terminal. It is safe for concurrent use.
type feed struct {
	seat    *talk.Seat // set before the first message
	changed chan struct{}

	mu sync.Mutex
	snapshot
	count    int                          // number of items added so far, which gives each its key
	arrivals recentMap[string, time.Time] // by message ID: when it appeared, if that is not its time
}

// A snapshot is the content of a feed at one moment.
type snapshot struct {
	room       string
	promptText string
	status     string // progress text for the running transfers, or ""
	notices    []item
	elsewhere  []item // messages that were not in the current room or among the whispers
	invitation *invitation
	bells      int // how often the bell was rung
	messages   int // number of live messages so far
}

// An invitation is the link for guests with its QR code.
type invitation struct {
	url  string
	code []string
}

func newFeed() *feed { return &feed{changed: make(chan struct{}, 1)} }

func (f *feed) read() snapshot {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.snapshot
}

func (f *feed) change(edit func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	edit()
	f.Refresh()
}

func (f *feed) Refresh() { clock.Wake(f.changed) }

// add appends an item to a list. It never changes an item that read has returned. The caller must hold mu.
func (f *feed) add(list *[]item, it item) {
	f.count++
	it.key = strconv.Itoa(f.count)
	it.at = time.Now()
	*list = append((*list)[max(0, len(*list)+1-maxItems):], it)
}

func (f *feed) SetRoom(room string)  { f.change(func() { f.room = room }) }
func (f *feed) Prompt(text string)   { f.change(func() { f.promptText = text }) }
func (f *feed) Progress(text string) { f.change(func() { f.status = text }) }
func (f *feed) Bell()                { f.change(func() { f.bells++ }) }
func (f *feed) Earlier(string)       { f.Refresh() }
func (f *feed) StateOf(talk.Message) { f.Refresh() }

func (f *feed) Note(text string) {
	f.change(func() { f.add(&f.notices, item{kind: noticeItem, text: text}) })
}

func (f *feed) List(lines []string) {
	f.change(func() {
		for _, line := range lines {
			f.add(&f.notices, item{kind: listItem, text: line})
		}
	})
}

func (f *feed) Found(messages []talk.Message) {
	f.change(func() {
		for i := range messages {
			f.add(&f.notices, item{kind: foundItem, message: &messages[i]})
		}
	})
}

func (f *feed) Link(urls, code []string) {
	f.change(func() {
		if len(code) > 0 {
			f.invitation = &invitation{urls[0], code}
		}
		f.add(&f.notices, item{kind: linkItem, text: "The link for guests:"})
		for _, url := range urls {
			f.add(&f.notices, item{kind: linkItem, text: url})
		}
	})
}

func (f *feed) Said(m talk.Message) {
	_, isKept := f.seat.Message(m.ID)
	f.change(func() {
		f.messages++
		f.arrivals.put(m.ID, time.Now())
		isElsewhere := m.Room != talk.Whispers && m.Room != f.room
		if isElsewhere || !isKept {
			f.add(&f.elsewhere, item{kind: messageItem, message: &m, isUnstored: !isKept})
		}
	})
}

// Deleted removes the feed's own copies of a message: search results, and messages from other rooms.
func (f *feed) Deleted(m talk.Message) {
	isCopy := func(it item) bool { return it.message != nil && it.message.ID == m.ID }
	f.change(func() {
		f.notices = slices.DeleteFunc(slices.Clone(f.notices), isCopy)
		f.elsewhere = slices.DeleteFunc(slices.Clone(f.elsewhere), isCopy)
	})
}

// Recalled places unread whispers and messages with future times at the current time, where the user sees
// them.
func (f *feed) Recalled(room string, messages []talk.Message) {
	f.change(func() {
		now := time.Now()
		for _, m := range messages {
			isUnreadWhisper := room == talk.Whispers && m.Unread
			if isUnreadWhisper || m.Time.After(now) {
				f.arrivals.put(m.ID, now)
			}
		}
	})
}

// itemsOf returns an item for each message, at the time when it appeared.
func (f *feed) itemsOf(messages []talk.Message) []item {
	f.mu.Lock()
	defer f.mu.Unlock()
	items := make([]item, len(messages))
	for i := range messages {
		m := &messages[i]
		at, ok := f.arrivals.get(m.ID)
		if !ok {
			at = m.Time
		}
		items[i] = item{kind: messageItem, key: m.ID, at: at, message: m}
	}
	return items
}
