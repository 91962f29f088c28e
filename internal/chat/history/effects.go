package history

// Effects are the results of a change that the owner of the store must act on.
type Effects struct {
	Notices []Notice
	Changed []string // rooms that seats must read again
	Dropped []*Entry // expired or evicted entries, whose attachments and letters must be erased too
	Overdue []*Entry // whispers whose delivery must now fail, because it was never confirmed
}

// A Notice is a message for the user, as the arguments of fmt.Sprintf.
type Notice struct {
	Format string
	Args   []any
	IsOnce bool // it is shown only once for its Format and Topic
	Topic  string
}

func (h *Store) notice(format string, args ...any) {
	h.effects.Notices = append(h.effects.Notices, Notice{Format: format, Args: args})
}

func (h *Store) noticeOnce(topic, format string, args ...any) {
	h.effects.Notices = append(h.effects.Notices, Notice{Format: format, Args: args, IsOnce: true, Topic: topic})
}

func (h *Store) takeEffects() Effects {
	effects := h.effects
	h.effects = Effects{}
	return effects
}
