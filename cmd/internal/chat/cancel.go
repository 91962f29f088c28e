package chat

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// cancelQueue cancels the whispers and files that are waiting for a person. Without a name, it lists the queues.
func (c *Session) cancelQueue(ctx context.Context, name string) {
	if name == "" {
		c.listQueues()
		return
	}
	queues := c.findQueues(unquoted(name))
	if len(queues) == 0 {
		c.notSent("Nothing was canceled: this chat has no queue for “%s”. /cancel lists the queues, and /delete removes a whisper that is held for a guest.",
			console.Escape(unquoted(name)))
		return
	}
	to := queues[0].To
	isOtherPerson := func(q talk.Queue) bool { return !q.To.IsAuthenticated() || q.To.Member != to.Member }
	if len(queues) > 1 && slices.ContainsFunc(queues, isOtherPerson) {
		c.notSent("Nothing was canceled: “%s” matches %d people. Use an ID.", console.Escape(unquoted(name)), len(queues))
		c.listQueues()
		return
	}
	total := 0
	c.beforeNextLine(func() error {
		for _, q := range queues {
			count, err := c.seat.CancelQueue(ctx, q.To.Address)
			if err != nil {
				return err
			}
			total += count
		}
		return nil
	}, func(err error) {
		if err != nil {
			c.notSent("Cannot cancel: %s", console.Escape(err.Error()))
			return
		}
		c.note("Canceled %s to %s.", console.Count(total, "whisper"), c.style.Who(to))
	})
}

// findQueues returns the queues for a name or ID. A queue can be for somebody who is not listed, such as a member
// of a private conversation whom this chat has never met.
func (c *Session) findQueues(name string) []talk.Queue {
	people, _ := c.seat.Find(name) // the comparisons below cover the names that it cannot resolve
	return slices.DeleteFunc(c.seat.Queues(), func(q talk.Queue) bool {
		isFound := slices.ContainsFunc(people, func(p talk.Person) bool { return p.Address == q.To.Address })
		return !isFound && !strings.EqualFold(q.To.Name, name) && !strings.EqualFold(q.To.ID(), name)
	})
}

func (c *Session) listQueues() {
	var lines []string
	for _, q := range c.seat.Queues() {
		lines = append(lines, fmt.Sprintf("%s waiting for %s: /cancel %s", console.Count(q.Count, "whisper"), c.style.Who(q.To), q.To.ID()))
	}
	if len(lines) == 0 {
		lines = []string{"No whispers are queued."}
	}
	c.display.List(lines)
}
