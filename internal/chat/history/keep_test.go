package history

import (
	"math"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/chat/retention"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestExpiry(t *testing.T) {
	f := newFixture(t)
	for _, room := range []string{firstRoom, "TEA"} {
		f.say(room, "old")
	}
	f.receive(f.whisperRecord("held"), 0).State = model.Held
	f.receive(f.whisperRecord("waiting"), 0).State = model.Waiting
	f.advance(retention.Window)
	check.Equal(t, "expired at the limit", f.expire(f.readers), false)
	f.advance(time.Millisecond)
	check.Equal(t, "expired", f.expire(f.readers), true)
	check.Equal(t, "room that was left", f.HasRoom("TEA"), false)
	f.want(firstRoom, "old") // nothing newer was said
	for range 5 {
		f.advance(maxPause)
		f.receive(f.whisperRecord("new"), 0)
	}
	f.expire(f.readers)
	f.want(model.Whispers, "waiting", "new", "new", "new", "new", "new")
}

func TestKeepText(t *testing.T) {
	for keep, want := range map[time.Duration]string{math.MaxInt64: "forever", day: "1 day", 36 * time.Hour: "36 hours", 90 * time.Second: "1m30s"} {
		check.Equal(t, "text", KeepText(keep), want)
	}
}
