package talk

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/chat/history"
	"github.com/zyremesh/go-zyre/internal/chat/model"
)

// BatchState returns one of the seat's own messages with the least advanced state in its batch, because a
// batch is delivered only when all its files are.
func (s *Seat) BatchState(m Message) Message {
	if m.Batch.ID == "" || m.State == "" {
		return m
	}
	s.chat.mu.Lock()
	defer s.chat.mu.Unlock()
	own := s.entry(m.ID)
	if own == nil {
		return m
	}
	for _, e := range s.chat.room(Whispers).Entries() {
		isInBatch := e.Time == own.Time && e.From == own.From && e.File != File{} // see nextBatchTime
		isSkipped := e.With != nil && skipNote(e) != ""
		if isInBatch && !isSkipped && slices.Index(progress, e.ShownState()) < slices.Index(progress, m.State) {
			m.State = e.ShownState()
			m.Reason = e.Reason
		}
	}
	return m
}

// BatchIDs returns the IDs of the messages in the batch of m that the seat sees.
func (s *Seat) BatchIDs(m Message) (ids []string) {
	s.chat.mu.Lock()
	defer s.chat.mu.Unlock()
	one := s.entry(m.ID)
	if one == nil {
		return nil
	}
	archived, recent := s.between(scopeOf(m.Conversation().ID()), 0, model.MaxOrder+1)
	for _, entries := range [][]*entry{archived, recent} {
		for _, e := range entries {
			if e.Time == one.Time && e.Batch().ID == m.Batch.ID && s.sees(e) {
				ids = append(ids, e.ShownID().String())
			}
		}
	}
	return ids
}

// Send offers complete uploads to a conversation, as a batch if there are several. If the conversation or one of
// the uploads is invalid, they all remain staged. A whisper is Offered until the receiver's chat has the file.
func (s *Seat) Send(ctx context.Context, v Conversation, uploads ...*Upload) error {
	return s.sendBatch(ctx, v, uploads, func(r record) error { return errorOf(s.sendTo(ctx, v, r)) })
}

// checkReceivers returns an error unless the seat may send count files to a conversation.
func (s *Seat) checkReceivers(v Conversation, count int) error {
	if v.Room != Whispers {
		s.chat.mu.Lock()
		defer s.chat.mu.Unlock()
		return s.chat.checkJoined(v.Room)
	}
	if v.Party != nil {
		return s.checkParty(v.Party, count)
	}
	p, err := s.receiver(v.With)
	if err != nil {
		return err
	}
	if p.Plain {
		return fmt.Errorf("%s runs a program that does not support attachments: try zyre publish --to", p.Name)
	}
	if p.Node == s.chat.node.ID() {
		return nil
	}
	return s.chat.checkOutbox(s.address(), p.Who, count)
}

func (s *Seat) sendBatch(ctx context.Context, v Conversation, uploads []*Upload, send func(record) error) error {
	if err := cmp.Or(s.checkReceivers(v, len(uploads)), s.checkBatch(uploads)); err != nil {
		return err
	}
	files := make([]File, len(uploads))
	defer s.chat.files.PruneIfFull(files...) // the loop below fills the slice
	for i, u := range uploads {
		var err error
		release := func() {}
		files[i], err = u.Commit(ctx, func(sum string) { release = s.chat.files.Use(sum) })
		defer release()
		if err != nil {
			return err
		}
	}
	if len(files) == 1 {
		return send(record{File: files[0]})
	}
	at := s.chat.nextBatchTime()
	for i, file := range files {
		if err := send(record{File: file, Text: model.BatchCaption(i, len(files)), Time: at}); err != nil {
			return fmt.Errorf("file %d of %d: %w", i+1, len(files), err)
		}
	}
	return nil
}

func (s *Seat) checkBatch(uploads []*Upload) error {
	if len(uploads) == 0 {
		return errors.New("there are no files to send")
	}
	for i, u := range uploads {
		if u.Guest() != s.guest || slices.Index(uploads, u) < i {
			return errors.New("an upload is listed twice, or belongs to somebody else")
		}
		if err := u.CheckComplete(); err != nil {
			return err
		}
	}
	return nil
}

// nextBatchTime returns the Time for the records of a new batch. It differs from that of the previous batch,
// so that the two have different IDs.
func (c *Chat) nextBatchTime() int64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	at := c.now().UnixMilli()
	if behind := c.lastBatchTime - at; behind >= 0 && behind < history.ClockTolerance.Milliseconds() {
		at = c.lastBatchTime + 1
	}
	c.lastBatchTime = at
	return at
}

// Attach stages one file and offers it to a room.
func (s *Seat) Attach(ctx context.Context, room, name string, content *strings.Reader) error {
	u, err := s.Stage(name, content.Size())
	if err != nil {
		return err
	}
	defer u.Discard()
	if _, err := u.Append(ctx, 0, content); err != nil {
		return err
	}
	return s.Send(ctx, Conversation{Room: room}, u)
}
