package chat

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestEachRoomHasItsNotifyLevel(t *testing.T) {
	c, _ := startControls(t)
	for _, tt := range []struct {
		level   talk.NotifyLevel
		message talk.Message
		want    bool
	}{
		{talk.NotifyAll, talk.Message{Room: "CHAT", Text: "tea?"}, true},
		{talk.NotifyAll, talk.Message{Room: "CHAT", Text: "@all", Own: true}, false},
		{talk.NotifyAll, talk.Message{Room: "OTHER", Text: "tea?"}, false},
		{talk.NotifyMentions, talk.Message{Room: "CHAT", Text: "tea, Ann?"}, true},
		{talk.NotifyMentions, talk.Message{Room: "CHAT", Text: "tea, @All?"}, true},
		{talk.NotifyMentions, talk.Message{Room: "CHAT", Text: "all to @allan or bob@all.org"}, false},
		{talk.NotifyNothing, talk.Message{Room: "CHAT", Text: "@ann @all"}, false},
		{talk.NotifyNothing, talk.Message{Room: talk.Whispers, Text: "tea?"}, true},
	} {
		check.NoError(t, c.controls.SetNotifyLevel("CHAT", tt.level))
		if got := c.shouldNotify(tt.message); got != tt.want {
			t.Errorf("with %s in CHAT, %q in %q notifies: %t", tt.level, tt.message.Text, tt.message.Room, got)
		}
	}
	if c.controls.SetNotifyLevel("CHAT", "loud") == nil {
		t.Error("accepted an unknown level")
	}
	if c.controls.SetNotifyLevel(talk.Whispers, talk.NotifyNothing) == nil {
		t.Error("accepted a level for whispers")
	}
}
