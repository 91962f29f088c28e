package history

import "github.com/zyremesh/go-zyre/internal/chat/model"

// All whispers are stored in one room. Its index lets a seat read one conversation, and list its conversations,
// without visiting the messages of the others.

// A Thread identifies the whispers that one seat sees in one private conversation.
type Thread struct {
	Guest string // the seat; empty for the host
	ID    string // see model.ConversationWith and model.ConversationOfParty
}

// threadsOf returns the threads of a whisper's local author and receiver. A deletion has none.
func threadsOf(e *Entry) (threads []Thread) {
	if e.Room != model.Whispers || e.IsDeletion() {
		return nil
	}
	add := func(guest string, other model.Who) {
		if e.With != nil {
			threads = append(threads, Thread{guest, model.ConversationOfParty(model.PartyID(e.With))})
		} else {
			threads = append(threads, Thread{guest, model.ConversationWith(other)})
		}
	}
	if e.Outgoing && e.To == e.FirstRecipient() {
		add(e.From.Guest, e.Receiver)
	}
	if isToAuthor := e.Outgoing && e.From.Guest == e.To.Guest; e.Incoming && !isToAuthor {
		add(e.To.Guest, model.Who{Address: e.From, Member: e.Member, KeyTag: e.KeyTag})
	}
	return threads
}

// A threadIndex indexes either the recent or the archived whispers.
type threadIndex struct {
	threads map[Thread]*sortedEntries
	copies  map[model.Digest][]*Entry // the entries of each message to several people, by FirstID
}

func newThreadIndex() threadIndex {
	return threadIndex{threads: map[Thread]*sortedEntries{}, copies: map[model.Digest][]*Entry{}}
}

func (x threadIndex) add(e *Entry) {
	for _, thread := range threadsOf(e) {
		if x.threads[thread] == nil {
			x.threads[thread] = new(sortedEntries)
		}
		x.threads[thread].insert(e)
	}
	if e.With != nil {
		x.copies[e.FirstID] = append(x.copies[e.FirstID], e)
	}
}

func (x threadIndex) remove(e *Entry) {
	for _, thread := range threadsOf(e) {
		x.threads[thread].remove(e)
		if len(x.threads[thread].entries) == 0 {
			delete(x.threads, thread)
		}
	}
	if e.With != nil {
		unlist(x.copies, e.FirstID, e)
	}
}

func (x threadIndex) entries(thread Thread) []*Entry {
	if list := x.threads[thread]; list != nil {
		return list.entries
	}
	return nil
}

// Threads returns the threads of a seat that have messages, in any order.
func (h *Store) Threads(guest string) (threads []Thread) {
	recent := h.Room(model.Whispers).threads.threads
	for thread := range recent {
		if thread.Guest == guest {
			threads = append(threads, thread)
		}
	}
	for thread := range h.archive.threads.threads {
		if thread.Guest == guest && recent[thread] == nil {
			threads = append(threads, thread)
		}
	}
	return threads
}

// ThreadBetween is like Between for one thread.
func (h *Store) ThreadBetween(thread Thread, from, to int64) (archived, recent []*Entry) {
	return cut(h.archive.threads.entries(thread), from, to), cut(h.Room(model.Whispers).threads.entries(thread), from, to)
}
