package publish

import (
	"context"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

// startStuck runs a node with the header and group of a receiver, which never fetches a file.
func (s *publishScene) startStuck(name string) zyre.ID {
	started := make(chan zyre.ID)
	s.lan.Host(name, func(ctx context.Context, _ string) error {
		node := check.Must(zyre.Start(ctx, zyre.Config{
			Name: name, Discard: true,
			Groups: []string{rollout.OffersGroup}, Headers: map[string]string{rollout.Header: rollout.Stores},
		}))
		defer node.Close(ctx)
		started <- node.ID()
		<-ctx.Done()
		return nil
	})
	return <-started
}

func TestPublishNamesAReceiverThatDoesNotConnect(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.write("plan", "north")
		stuck := console.ShortID(s.startStuck("stuck"))
		want := "stuck " + stuck + " (running zyre receive) did not connect to fetch the files; run zyre doctor"

		alone := s.start("alone", "publish SRC --wait 1s")
		alone.wantExit(t, cli.ExitFailure, want)
		alone.wantText(t, "nobody is receiving", false)

		bob := s.start("bob", "receive DIR")
		second := s.start("second", "publish SRC")
		second.wantExit(t, cli.ExitFailure, "zyre: warning: "+want)
		for line := range strings.Lines(second.output.String()) {
			if strings.HasPrefix(line, "zyre:") && strings.Contains(line, "bob") {
				t.Errorf("a receiver that has connected is blamed: %s", line)
			}
		}
		check.Equal(t, "the copy", bob.read("plan"), "north")
	})
}
