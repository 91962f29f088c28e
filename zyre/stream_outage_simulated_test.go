package zyre_test

import (
	"bytes"
	"io"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyretest"
)

func TestStreamSurvivesAShortOutage(t *testing.T) {
	onEveryPath(t, func(t *testing.T, lan *zyretest.LAN, ann, bob *station, _ string) {
		dialed, accepted := dialPair(t, ann.Node, bob.Node)
		defer accepted.Close()
		lan.Partition(bob.host)
		sent := randomBytes(600_000) // more than the sockets buffer
		go func() {
			dialed.Write(sent)
			dialed.Close()
		}()
		time.Sleep(10 * time.Second)
		lan.Heal()
		if got, err := io.ReadAll(accepted); err != nil || !bytes.Equal(got, sent) {
			t.Errorf("got %d of %d bytes: %v", len(got), len(sent), err)
		}
	})
}
