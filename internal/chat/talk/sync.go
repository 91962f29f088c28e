package talk

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/history"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// gossipInterval is how often a chat syncs each room with one peer, in rotation. This anti-entropy fetches
	// messages from authors that this chat has no connection to.
	gossipInterval = 30 * time.Second
	// idleTimeout cancels a call that makes no progress.
	idleTimeout = 10 * time.Second
	// syncTurn is how long one sync may run before it yields to other peers. If it has made progress, it is
	// queued again.
	syncTurn = 30 * time.Second

	shortIDBytes = 8 // bytes of an ID in fetchRequest.Have
	pieceBytes   = 32 << 10
	// maxDaysBytes limits a list of days, in which every message may have its own.
	maxDaysBytes = 64 * history.MaxRoomMessages
)

var errMalformedHistory = errors.New("malformed history response")

// A syncTask is a pending sync of one room with one peer.
type syncTask struct {
	peer *peer
	room string
}

// A fetchRequest requests the records of one day in a room, except for those whose ID prefixes are in
// Have.
type fetchRequest struct {
	Room string `json:"room"`
	Day  int64  `json:"day"`
	Have []byte `json:"have"`
}

// An agedRecord is one line of the response to a fetchRequest. It carries an age instead of a time, so
// that the two clocks need not agree.
type agedRecord struct {
	model.Record
	Age int64 `json:"age"` // milliseconds
}

// queueSync schedules a sync of a room with a peer, if one is possible and not queued yet. The caller must
// hold mu.
func (c *Chat) queueSync(p *peer, room string) {
	w := syncTask{p, room}
	if c.canSync(w) && !slices.Contains(c.syncQueue, w) {
		c.syncQueue = append(c.syncQueue, w)
		c.syncDue.raise()
	}
}

// canSync reports whether the peer is still connected and both chats store the room. The caller must
// hold mu.
func (c *Chat) canSync(w syncTask) bool {
	isConnected := c.peers[w.peer.ID] == w.peer
	peerStoresRoom := w.peer.hasHistory && w.peer.rooms[w.room]
	return isConnected && peerStoresRoom && c.storesRoom(w.room)
}

// storesRoom reports whether this chat stores and relays a room's history. The caller must hold mu.
func (c *Chat) storesRoom(name string) bool { return c.hasHistory() && slices.Contains(c.joined, name) }

// syncLoop runs syncs until the chat closes. It syncs with one peer at a time, so that history that all
// peers have is transferred only once.
func (c *Chat) syncLoop() {
	gossip := time.NewTicker(gossipInterval)
	defer gossip.Stop()
	for turn := 0; ; {
		select {
		case <-c.ctx.Done():
			return
		case <-gossip.C:
			turn++
			c.queueGossip(turn)
		case <-c.syncDue:
			if w, ok := c.nextSync(); ok {
				c.syncRoom(w)
				c.syncDue.raise()
			}
		}
	}
}

// queueGossip schedules the periodic syncs of each room. Leaves have a rotation of their own, so that they
// do not delay the syncs between their gateways. The node's ID offsets the rotations, so that chats do not
// all pick the same peer.
func (c *Chat) queueGossip(turn int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	ids := slices.SortedFunc(maps.Keys(c.peers), zyre.ID.Compare)
	for _, room := range c.joined {
		for _, wantsLeaf := range []bool{false, true} {
			able := slices.DeleteFunc(slices.Clone(ids), func(id zyre.ID) bool {
				return c.peers[id].isLeaf != wantsLeaf || !c.canSync(syncTask{c.peers[id], room})
			})
			if len(able) > 0 {
				c.queueSync(c.peers[able[(turn+int(c.node.ID()[0]))%len(able)]], room)
			}
		}
	}
}

// CatchesUp reports whether a peer with these headers can fetch missed messages from this chat.
func (c *Chat) CatchesUp(headers map[string]string) bool {
	return c.hasHistory() && c.isChat(headers) && hasFlag(headers, flagHistory)
}

// IsFetchingHistory reports whether a sync is queued or running.
func (c *Chat) IsFetchingHistory() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.syncing || len(c.syncQueue) > 0
}

func (c *Chat) nextSync() (w syncTask, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.syncQueue = slices.DeleteFunc(c.syncQueue, func(w syncTask) bool { return !c.canSync(w) })
	c.syncing = len(c.syncQueue) > 0
	if !c.syncing {
		return syncTask{}, false
	}
	w = c.syncQueue[0]
	c.syncQueue = c.syncQueue[1:]
	return w, true
}

// syncRoom fetches the records of a room that a peer has and this chat lacks, newest first. After an
// error, a later gossip round retries.
func (c *Chat) syncRoom(w syncTask) {
	ctx, cancel := context.WithTimeout(c.ctx, syncTurn)
	defer cancel()
	var theirs map[int64]digest
	list, err := c.mesh.Call(ctx, c.serviceName+".days", model.Encode(w.room), service.To(w.peer.ID), service.Patience(idleTimeout))
	if err != nil || len(list) > maxDaysBytes || json.Unmarshal(list, &theirs) != nil || len(theirs) > history.MaxRoomMessages {
		return
	}
	var fetched harvest
	for _, day := range c.differingDays(w, theirs) {
		if c.fetchDay(ctx, w, day, &fetched) != nil {
			break
		}
		c.mu.Lock()
		w.peer.fetched[w.room][day] = theirs[day]
		c.mu.Unlock()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	gained := slices.DeleteFunc(fetched.entries, func(e *entry) bool { return !e.Unannounced })
	for _, e := range gained {
		e.Unannounced = false
	}
	c.emitRecalled(w.room, gained)
	if ctx.Err() != nil && len(gained) > 0 {
		c.queueSync(w.peer, w.room)
	}
}

// differingDays returns the days for which a peer may have new records, latest first.
func (c *Chat) differingDays(w syncTask, theirs map[int64]digest) (days []int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	ours := c.room(w.room).Days()
	// The digests of a day never match if the local limits have rejected some of its records. Skip
	// such a day until the peer's digest changes.
	fetched := map[int64]digest{}
	for day, sum := range theirs {
		if mine, ok := ours[day]; ok && mine == sum {
			c.markDayReceived(w.room, day)
		}
		if w.peer.fetched[w.room][day] == sum {
			fetched[day] = sum
		} else if ours[day] != sum && isDay(day) {
			days = append(days, day)
		}
	}
	w.peer.fetched[w.room] = fetched
	slices.SortFunc(days, func(a, b int64) int { return cmp.Compare(b, a) })
	return days
}

func isDay(day int64) bool { return day >= 0 && day <= model.MaxOrder/history.DayLength }

// A harvest contains the new entries of one sync. It keeps them in memory even if the room drops them.
type harvest struct {
	entries []*entry
	bytes   int
}

func (h *harvest) add(entries []*entry) {
	h.entries = append(h.entries, entries...)
	for _, e := range entries {
		h.bytes += e.Size()
	}
}

// exceedsRoom reports whether the peer has sent more than a room can hold.
func (h *harvest) exceedsRoom() bool {
	return len(h.entries) > history.MaxRoomMessages || h.bytes > history.MaxRoomBytes
}

// fetchDay fetches one day, and adds the entries that are new to gained.
func (c *Chat) fetchDay(ctx context.Context, w syncTask, day int64, gained *harvest) error {
	request := fetchRequest{Room: w.room, Day: day}
	c.mu.Lock()
	for _, e := range c.room(w.room).OfDay(day) {
		request.Have = append(request.Have, e.ID[:shortIDBytes]...)
	}
	c.mu.Unlock()
	var text []byte
	for piece, err := range c.mesh.Stream(ctx, c.serviceName+".fetch", model.Encode(request), service.To(w.peer.ID), service.Patience(idleTimeout)) {
		if err != nil {
			return err
		}
		if gained.exceedsRoom() {
			return errMalformedHistory
		}
		text = append(text, piece...)
		end := bytes.LastIndexByte(text, '\n') + 1
		records, err := decodeHistory(text[:end], w.room)
		text = text[end:]
		if err != nil || len(text) > maxPacket {
			return errors.Join(err, errMalformedHistory)
		}
		gained.add(c.mergeAll(w, records))
	}
	return nil
}

func decodeHistory(text []byte, room string) (records []agedRecord, _ error) {
	for line := range bytes.Lines(text) {
		var r agedRecord
		if err := json.Unmarshal(line, &r); err != nil {
			return nil, err
		}
		if r.Check() == nil && r.Room == room && !r.Ephemeral {
			records = append(records, r)
		}
	}
	return records, nil
}

// mergeAll adds fetched records to their room, and returns those that are new.
func (c *Chat) mergeAll(w syncTask, records []agedRecord) (gained []*entry) {
	for _, r := range records {
		if e := c.mergeFetched(w, r); e != nil {
			gained = append(gained, e)
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(gained) > 0 {
		c.emit(Event{Kind: Merged, Room: w.room})
	}
	return gained
}

// mergeFetched returns the entry of a record if it is new. It locks mu for one record only, because each
// may cause signatures to be verified.
func (c *Chat) mergeFetched(w syncTask, r agedRecord) *entry {
	const maxAge = 100 * 365 * history.DayLength / 1000 // keeps the duration from overflowing
	c.mu.Lock()
	defer c.mu.Unlock()
	age := time.Duration(min(max(0, r.Age), maxAge)) * time.Millisecond
	if !c.history.Wants(r.Record, age) {
		return nil
	}
	e, isNew := c.merge(w.peer, r.Record, age)
	if !isNew {
		return nil
	}
	e.Unannounced = true
	return e
}

// workOnRoom is like workFor, but passes the history of a room to f. It fails if the chat does not share that room.
func (c *Chat) workOnRoom(ctx context.Context, call *service.Request, name string, f func(*history.Room) time.Duration) error {
	var refused error
	err := c.workFor(ctx, call, func() time.Duration {
		if !c.storesRoom(name) {
			refused = service.Fail(404, "this chat has no history of that room")
			return 0
		}
		return f(c.room(name))
	})
	return cmp.Or(err, refused)
}

func (c *Chat) serveDays(ctx context.Context, call *service.Request) ([]byte, error) {
	var name string
	if json.Unmarshal(call.Body, &name) != nil {
		return nil, service.Fail(400, "malformed history request")
	}
	var days map[int64]digest
	err := c.workOnRoom(ctx, call, name, func(r *history.Room) time.Duration {
		days = r.Days()
		return time.Duration(len(r.Entries()))*entryTime + time.Duration(len(days))*dayTime
	})
	if err != nil {
		return nil, err
	}
	return model.Encode(days), nil
}

func (c *Chat) serveFetch(ctx context.Context, call *service.Request) ([]byte, error) {
	var request fetchRequest
	if json.Unmarshal(call.Body, &request) != nil || len(request.Have) > shortIDBytes*history.MaxRoomMessages || !isDay(request.Day) {
		return nil, service.Fail(400, "malformed history request")
	}
	have := map[string]bool{}
	for id := range slices.Chunk(request.Have, shortIDBytes) {
		have[string(id)] = true
	}
	var entries []*entry
	err := c.workOnRoom(ctx, call, request.Room, func(r *history.Room) time.Duration {
		entries = r.ServedOfDay(request.Day)
		return time.Duration(cap(entries)) * entryTime // includes those that were left out
	})
	if err != nil {
		return nil, err
	}
	var piece []byte
	for _, e := range slices.Backward(entries) { // safe without mu: these fields never change
		if have[string(e.ID[:shortIDBytes])] {
			continue
		}
		age := c.now().Sub(time.UnixMilli(e.LocalTime))
		piece = append(piece, model.Encode(agedRecord{e.Record, age.Milliseconds()})...)
		piece = append(piece, '\n')
		if len(piece) >= pieceBytes {
			if err := call.Send(ctx, piece); err != nil {
				return nil, err
			}
			piece = piece[:0]
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.markReceived(entries, oneChat)
	return piece, nil
}
