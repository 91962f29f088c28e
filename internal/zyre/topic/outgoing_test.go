package topic

import (
	"testing"

	"github.com/zyremesh/go-zyre/zre"
)

func TestAPeerDelaysOthersOnlyIfItsFullOutboxHoldsUpTheirMessage(t *testing.T) {
	for name, c := range map[string]struct {
		queued  int
		refused string
		want    bool
	}{
		"message for both":      {outboxSize, "both", true},
		"message for the peer":  {outboxSize, "a", false},
		"message for the other": {outboxSize, "other", false},
		"outbox with room":      {outboxSize / 2, "both", false},
	} {
		p := newPublisher()
		p.subscriber("ann", 2, func(i int) string { return []string{"a", "both"}[i] })
		p.subscriber("bob", 2, func(i int) string { return []string{"other", "both"}[i] })
		p.send()
		p.publish(make([]byte, c.queued))
		w := &p.Outgoing(nil)[0]
		p.Blocked(w)
		route, _ := p.Route(c.refused)
		if got := p.DelaysOthers(w, []*Route{route}, func(zre.ID) bool { return true }); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
