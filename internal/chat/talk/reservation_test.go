package talk

import (
	"errors"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestAnAnnouncedUploadBlocksNobodyElse(t *testing.T) {
	for reason, limits := range map[string]Limits{"--reserve": {Reserve: 900}, "--max-inbox": {Inbox: 100}} {
		f := newFixture(t)
		f.limit(limits, 1000)
		mia := f.admit(miaID, "Mia")
		tom := f.admit(tomID, "Tom")
		idle, err := mia.Stage("idle", 100)
		f.must(err)
		f.wantLargest(tom, 100, ErrNoSpace, reason)
		_, err = idle.Append(t.Context(), 0, strings.NewReader("a"))
		f.must(err)
		f.wantLargest(tom, 98, ErrNoSpace, reason)

		// The limit still holds when the announced content does arrive.
		other := f.staged(tom, "other", "content")
		rest := strings.Repeat("a", 99)
		_, err = idle.Append(t.Context(), 1, strings.NewReader(rest))
		check.Equal(t, "refused without space", errors.Is(err, ErrNoSpace), true)
		other.Discard()
		_, err = idle.Append(t.Context(), 1, strings.NewReader(rest))
		f.must(err)
	}
}

func TestThePathOfAnUploadIsLimited(t *testing.T) {
	mia := newFixture(t).admit(miaID, "Mia")
	longest := strings.Repeat("a/", 4096/2-1) + "xy"
	u, err := mia.Stage(longest, 0)
	if err != nil || u.Path() != strings.Repeat("a/", 126)+"xy" {
		t.Errorf("the longest path: %v", err)
	}
	if _, err := mia.Stage(longest+"z", 0); err == nil || !strings.Contains(err.Error(), "exceeds 4096 bytes") {
		t.Errorf("a longer path: %v", err)
	}
}
