package zyre

import (
	"errors"
	"testing"
	"testing/synctest"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/zre"
)

// The inboxes of this network announce no preambles, like those of third-party implementations.
func TestDialOfAPeerWithoutStreams(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice, bob := l.start(t, Config{Name: "alice"}), l.start(t, Config{Name: "bob"})
		awaitConnected(t, alice, bob)
		if _, err := alice.Dial(t.Context(), "tcp", "bob:80"); !errors.Is(err, errors.ErrUnsupported) {
			t.Errorf("got %v, want ErrUnsupported", err)
		}
		if _, _, ok := bob.WhoIs("[fd00::1]:80"); ok {
			t.Error("a node without streams knows an address")
		}
	})
}

func TestStreamsIgnoreAClaimedKey(t *testing.T) {
	headers := map[string]string{zre.KeyHeader: curve.Key{1}.String()}
	if key := new(Node).keyOf(headers); !key.IsZero() {
		t.Errorf("a node without security trusts the key %s", key)
	}
}
