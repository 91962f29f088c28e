package talk

import (
	"fmt"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestPagingSkipsNoMessagesOfEqualOrder(t *testing.T) {
	f := newFixture(t)
	bob := f.enter(bobID, "bob", version)
	for _, text := range []string{"a", "b", "c"} {
		f.merge(bob, f.roomRecord(text), 0) // the clock is stopped, so all have one Order
	}
	room := Conversation{Room: FirstRoom}
	all := f.host.Page(room, nil, -1)
	check.Equal(t, "messages", len(all), 3)
	for i := range all {
		before := f.host.Page(room, &all[i], -1)
		check.Equal(t, "before "+all[i].Text, fmt.Sprint(texts(before)), fmt.Sprint(texts(all[:i])))
	}
}
