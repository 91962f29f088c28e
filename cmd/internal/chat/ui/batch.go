package ui

import (
	"slices"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// MaxListed is the largest batch whose files are shown individually. A larger one is shown as one line.
const MaxListed = 5

// IsCollapsed reports whether a message is a file of a batch that is shown as one line.
func IsCollapsed(m talk.Message) bool { return m.Batch.Count > MaxListed }

// individually returns a message that is shown with its own line, even if it is part of a large batch.
func (s *Style) individually(m talk.Message) talk.Message {
	s.Number(m) // while it still has its batch
	m.Batch = talk.Batch{}
	return m
}

// collapse keeps only the first item of each large batch.
func collapse(items []item) []item {
	seen := map[string]bool{}
	return slices.DeleteFunc(items, func(it item) bool {
		if it.kind != messageItem || !IsCollapsed(*it.message) {
			return false
		}
		batch := it.message.Batch.ID
		wasSeen := seen[batch]
		seen[batch] = true
		return wasSeen && !it.isFirstUnread && it.message.State != talk.Failed
	})
}
