package talk

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// gossipInterval is how often a chat compares each room with one other chat, in turns. That brings
	// what was said where this chat could not hear it, although it has met nobody new.
	gossipInterval = 30 * time.Second
	// patience ends a call of which nothing moves.
	patience = 10 * time.Second
	// turnTime is how long one peer may send history while others wait for their turn.
	turnTime = 30 * time.Second

	dayLength  = 24 * 60 * 60 * 1_000_000 // in units of record.Order
	shortID    = 8                        // bytes of an ID in fetchRequest.Have
	pieceBytes = 32 << 10
)

// A want is a peer with which a room has to be compared.
type want struct {
	peer *peer
	room string
}

// A fetchRequest asks for the records of one day of a room that the caller does not have.
type fetchRequest struct {
	Room string `json:"room"`
	Day  int64  `json:"day"`
	Have []byte `json:"have"`
}

// An aged record is a line of the answer to a fetchRequest. An age needs no common clock.
type aged struct {
	record
	Age int64 `json:"age"` // milliseconds
}

// wantHistory schedules a comparison, if both chats have the room. The caller must hold mu.
func (c *Chat) wantHistory(p *peer, room string) {
	w := want{p, room}
	if c.canCompare(w) && !slices.Contains(c.wants, w) {
		c.wants = append(c.wants, w)
		c.wanted.raise()
	}
}

// canCompare reports whether both chats keep the room of w. The caller must hold mu.
func (c *Chat) canCompare(w want) bool {
	return c.hasHistory() && w.peer.hasHistory && c.peers[w.peer.id] == w.peer && w.peer.rooms[w.room] && slices.Contains(c.joined, w.room)
}

// fetchHistory compares rooms until the chat closes. It asks one peer at a time, so that only the first
// sends what all have.
func (c *Chat) fetchHistory() {
	gossip := time.NewTicker(gossipInterval)
	defer gossip.Stop()
	for turn := 0; ; {
		select {
		case <-c.ctx.Done():
			return
		case <-gossip.C:
			turn++
			c.wantOneEach(turn)
		case <-c.wanted:
			if w, ok := c.nextWant(); ok {
				c.compareRoom(w)
				c.wanted.raise()
			}
		}
	}
}

// wantOneEach schedules one comparison for each room.
func (c *Chat) wantOneEach(turn int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	ids := slices.SortedFunc(maps.Keys(c.peers), zyre.ID.Compare)
	for _, room := range c.joined {
		able := slices.DeleteFunc(slices.Clone(ids), func(id zyre.ID) bool { return !c.canCompare(want{c.peers[id], room}) })
		if len(able) > 0 {
			c.wantHistory(c.peers[able[(turn+int(c.node.ID()[0]))%len(able)]], room)
		}
	}
}

// CatchesUp reports whether a peer with these headers gets from this chat what it has missed.
func (c *Chat) CatchesUp(headers map[string]string) bool {
	return c.hasHistory() && c.isChat(headers) && hasWord(headers, wordHistory)
}

// IsFetchingHistory reports whether the chat has yet to compare a room with a chat that is here.
func (c *Chat) IsFetchingHistory() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.comparing || len(c.wants) > 0
}

func (c *Chat) nextWant() (w want, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.wants = slices.DeleteFunc(c.wants, func(w want) bool { return !c.canCompare(w) })
	c.comparing = len(c.wants) > 0
	if !c.comparing {
		return want{}, false
	}
	w = c.wants[0]
	c.wants = c.wants[1:]
	return w, true
}

// compareRoom fetches what a peer has of a room and this chat has not, the newest first. After an error,
// a later turn of gossip tries again.
func (c *Chat) compareRoom(w want) {
	ctx, cancel := context.WithTimeout(c.ctx, turnTime)
	defer cancel()
	theirs, err := service.Do[map[int64]digest](ctx, c.mesh, c.service+".days", w.room, service.To(w.peer.id), service.Patience(patience))
	if err != nil || len(theirs) > roomCount {
		return
	}
	var gained []*entry
	for _, day := range c.differingDays(w, theirs) {
		if c.fetchDay(ctx, w, day, &gained) != nil {
			break
		}
		c.mu.Lock()
		w.peer.fetched[w.room][day] = theirs[day]
		c.mu.Unlock()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	gained = slices.DeleteFunc(gained, func(e *entry) bool { return !e.unannounced })
	for _, e := range gained {
		e.unannounced = false
	}
	c.emitRecalled(w.room, gained)
	if ctx.Err() != nil && len(gained) > 0 {
		c.wantHistory(w.peer, w.room)
	}
}

// differingDays returns the days of which a peer may have news, the last one first.
func (c *Chat) differingDays(w want, theirs map[int64]digest) (days []int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	ours := c.room(w.room).days()
	// What the limits of this chat have refused once is not fetched again and again.
	fetched := map[int64]digest{}
	for day, sum := range theirs {
		if w.peer.fetched[w.room][day] == sum {
			fetched[day] = sum
		} else if ours[day] != sum && day >= 0 && day <= maxOrder/dayLength {
			days = append(days, day)
		}
	}
	w.peer.fetched[w.room] = fetched
	slices.SortFunc(days, func(a, b int64) int { return cmp.Compare(b, a) })
	return days
}

// days returns a digest of the shared entries of each day.
func (r *room) days() map[int64]digest {
	sums := map[int64]digest{}
	for i := 0; i < len(r.entries); {
		day := r.entries[i].Place / dayLength
		if entries := r.ofDay(day); len(entries) > 0 {
			hash := sha256.New()
			for _, e := range entries {
				hash.Write(e.ID[:])
			}
			sums[day] = digest(hash.Sum(nil))
		}
		i = r.firstFrom((day + 1) * dayLength)
	}
	return sums
}

// ofDay returns the shared entries of a day, in a new slice.
func (r *room) ofDay(day int64) []*entry {
	entries := slices.Clone(r.entries[r.firstFrom(day*dayLength):r.firstFrom((day+1)*dayLength)])
	return slices.DeleteFunc(entries, func(e *entry) bool { return !e.isShared() })
}

// fetchDay fetches one day, and appends the entries that are new to gained.
func (c *Chat) fetchDay(ctx context.Context, w want, day int64, gained *[]*entry) error {
	request := fetchRequest{Room: w.room, Day: day}
	c.mu.Lock()
	for _, e := range c.room(w.room).ofDay(day) {
		request.Have = append(request.Have, e.ID[:shortID]...)
	}
	c.mu.Unlock()
	var text []byte
	for piece, err := range c.mesh.Stream(ctx, c.service+".fetch", encode(request), service.To(w.peer.id), service.Patience(patience)) {
		if err != nil {
			return err
		}
		text = append(text, piece...)
		end := bytes.LastIndexByte(text, '\n') + 1
		records, err := decodeHistory(text[:end], w.room)
		text = text[end:]
		if err != nil || len(text) > maxPacket || len(*gained) > roomCount {
			return errors.Join(err, errors.New("the peer sends what is no history"))
		}
		*gained = append(*gained, c.mergeAll(w, records)...)
	}
	return nil
}

func decodeHistory(text []byte, room string) (records []aged, _ error) {
	for line := range bytes.Lines(text) {
		var r aged
		if err := json.Unmarshal(line, &r); err != nil {
			return nil, err
		}
		if r.check() == nil && r.Room == room && !r.Fleeting {
			records = append(records, r)
		}
	}
	return records, nil
}

// mergeAll adds fetched records to their room, and returns those that are new.
func (c *Chat) mergeAll(w want, records []aged) (gained []*entry) {
	const maxAge = 100 * 365 * dayLength / 1000 // keeps the duration from overflowing
	c.mu.Lock()
	defer c.mu.Unlock()
	room := c.room(w.room)
	for _, r := range records {
		age := min(max(0, r.Age), maxAge)
		if room.hasExpired(&entry{Place: r.Order, At: c.now().UnixMilli() - age}, c.now()) {
			continue
		}
		if e, isNew := c.merge(w.peer, r.record, time.Duration(age)*time.Millisecond); isNew {
			e.unannounced = true
			gained = append(gained, e)
		}
	}
	if len(gained) > 0 {
		c.emit(Event{Kind: Merged, Room: w.room})
	}
	return gained
}

// sharedRoom returns a room whose history this chat passes on. The caller must hold mu.
func (c *Chat) sharedRoom(name string) (*room, error) {
	if !c.hasHistory() || !slices.Contains(c.joined, name) {
		return nil, service.Fail(404, "this chat has no history of that room")
	}
	return c.room(name), nil
}

func (c *Chat) serveDays(_ context.Context, name string) (map[int64]digest, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	r, err := c.sharedRoom(name)
	if err != nil {
		return nil, err
	}
	return r.days(), nil
}

func (c *Chat) serveFetch(ctx context.Context, call *service.Request) ([]byte, error) {
	var request fetchRequest
	if json.Unmarshal(call.Body, &request) != nil || len(request.Have) > shortID*roomCount || request.Day < 0 || request.Day > maxOrder/dayLength {
		return nil, service.Fail(400, "that is no request for history")
	}
	have := map[string]bool{}
	for id := range slices.Chunk(request.Have, shortID) {
		have[string(id)] = true
	}
	var entries []*entry
	c.mu.Lock()
	r, err := c.sharedRoom(request.Room)
	if err == nil {
		entries = r.ofDay(request.Day)
	}
	c.mu.Unlock()
	var piece []byte
	for _, e := range slices.Backward(entries) { // the fields that are read here never change
		if have[string(e.ID[:shortID])] {
			continue
		}
		piece = append(piece, encode(aged{e.record, c.now().UnixMilli() - e.At})...)
		piece = append(piece, '\n')
		if len(piece) >= pieceBytes {
			if err := call.Send(ctx, piece); err != nil {
				return nil, err
			}
			piece = piece[:0]
		}
	}
	return piece, err
}
