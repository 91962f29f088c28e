package console

import (
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// JSONMessage is a message of a topic as --json prints it. It has either Text or Body64.
type JSONMessage struct {
	Type    string  `json:"type"`
	Topic   string  `json:"topic"`
	Peer    string  `json:"peer"`
	Name    string  `json:"name"`
	Text    *string `json:"text,omitempty"`
	Body64  []byte  `json:"body64,omitempty"`
	Dropped int     `json:"dropped,omitempty"`

	Retained bool `json:"retained,omitempty"`
	AfterGap bool `json:"after_gap,omitempty"`
	Identity
}

// JSONMessageOf returns the object for a message that node has received.
func JSONMessageOf(node *zyre.Node, m *zyre.Publication) JSONMessage {
	j := JSONMessage{
		Type:     "MESSAGE",
		Topic:    m.Topic,
		Peer:     m.Peer.String(),
		Name:     m.Name,
		Dropped:  m.Dropped,
		Retained: m.Retained,
		AfterGap: m.AfterGap,
		Identity: IdentityOf(node, hooks.Guard(node).Key(m.Peer)),
	}
	if IsText(m.Payload) {
		j.Text = new(string(m.Payload))
	} else {
		j.Body64 = m.Payload
	}
	return j
}
