package cli

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// An error states the problem once, in terms of the command line.
func TestErrorsUseCommandLineTerms(t *testing.T) {
	_, noKey := curve.ParseKey("abc")
	for _, c := range []struct {
		err  error
		want string
	}{
		{configError(nil, zyre.Config{Peers: []string{"h"}}.Check()), `--peer is "h": expected tcp://host:port`},
		{configError(nil, zyre.Config{GossipConnect: []string{"tcp://h"}}.Check()), `--gossip-connect is "tcp://h": no port: expected tcp://host:port`},
		{errors.New("zyre: Config.GossipBind: gossip: cannot listen at :1: link: bind: permission denied"), "--gossip-bind: cannot listen at :1: bind: permission denied"},
		{fmt.Errorf("--allow: list: line 2: %w", noKey), "--allow: list: line 2: not a key: 3 characters, expected 40 Z85 characters"},
		{errors.New("a link: none"), "a link: none"},
		{fmt.Errorf("zyre: stopped while waiting: %w", context.Canceled), "stopped while waiting: interrupted"},
		{errors.New("zyre: Config.Seed: x"), "Config.Seed: x"},
		{fmt.Errorf("zyre: call: %w", service.Fail(500, "disk: content: broken")), "call: disk: content: broken (500)"}, // what another node says
	} {
		if got := console.Message(c.err); got != c.want {
			t.Errorf("%q, want %q", got, c.want)
		}
	}
}
