package rollout

import (
	"testing"

	"github.com/zyremesh/go-zyre/zyre"
)

func TestOnlyAnUndecidedPeerAnnouncesItsPartInAGroup(t *testing.T) {
	for _, c := range []struct{ header, group, want string }{
		{"", "@results/#runs", ""},
		{"stores", "@results/#runs", Stores},
		{"undecided", "other", Undecided},
		{"undecided", "@results/#runs", Runs},
		{"undecided", "@results/#stores", Stores},
	} {
		p := zyre.Peer{Headers: map[string]string{Header: c.header}, Groups: []string{c.group}}
		if got := PartOf(&p); got != c.want {
			t.Errorf("header %q, group %q: got %q, want %q", c.header, c.group, got, c.want)
		}
	}
}
