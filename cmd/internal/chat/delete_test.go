package chat

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

func TestBareDeleteConsidersTheLatestWhisper(t *testing.T) {
	c, out := newTestSessionWith(t, talk.Options{AlwaysSign: true})
	defer close(c.ended)
	wantOutputs(t, c, out, [][2]string{
		{"/note earlier", ""},
		{"agenda", ""},
		{"/note later", ""},
		{"/delete", "enter: /delete later\n"},
	})
}
