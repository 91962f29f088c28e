package talk

// isUnread reports whether a recent entry counts as unread. The chat stores no marks for guests. The caller must hold mu.
func (s *Seat) isUnread(e *entry) bool {
	isMarked := e.Unread && s.guest == "" && !s.wrote(e)
	return isMarked && s.sees(e) && s.chat.history.IsShown(e)
}

// Unread returns the number of UnreadMessages.
func (s *Seat) Unread(room string) (count int) {
	s.chat.mu.Lock()
	defer s.chat.mu.Unlock()
	for _, e := range s.chat.room(room).Entries() {
		if s.isUnread(e) {
			count++
		}
	}
	return count
}

// UnreadMessages returns all messages in a room or in Whispers that the host has not read, oldest first.
func (s *Seat) UnreadMessages(room string) []Message {
	s.chat.mu.Lock()
	defer s.chat.mu.Unlock()
	return s.newest(s.chat.room(room).Entries(), -1, s.isUnread)
}

// MarkRead records that the host has read the matching messages in a room or in Whispers, or all if matches is nil.
// matches must not call the chat. For a guest, MarkRead does nothing.
func (s *Seat) MarkRead(room string, matches func(Message) bool) {
	s.chat.mu.Lock()
	defer s.chat.mu.Unlock()
	isRead := func(e *entry) bool { return matches == nil || !s.sees(e) || matches(s.view(e)) }
	if s.guest == "" && s.chat.history.MarkRead(room, isRead) {
		s.chat.host.emit(Event{Kind: Read, Room: room})
	}
}
