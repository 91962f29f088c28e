package web

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

func TestParseKeep(t *testing.T) {
	const day = 24 * time.Hour
	for text, want := range map[string]time.Duration{"Forever": talk.Forever, "90d": 90 * day, "2w": 14 * day, "6min": 6 * time.Minute, "1h30m1s": 5401 * time.Second} {
		for _, text := range []string{text, talk.KeepText(want)} {
			if got, err := ParseKeep(text); got != want {
				t.Errorf("%q gives %v, %v; want %v", text, got, err, want)
			}
		}
	}
	for _, text := range []string{"", "0", "0s", "-1d", "30", "6m", "6 M", "1y", "never", "99999d"} {
		if got, err := ParseKeep(text); err == nil {
			t.Errorf("%q gives %v, want an error", text, got)
		}
	}
}
