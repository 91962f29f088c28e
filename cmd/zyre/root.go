package main

import (
	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/bench"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/chat"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/demo"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/menu"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/meshlog"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/sites"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/testcmd"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/top"
)

func newRoot() *cobra.Command {
	root := menu.New("zyre", menu.Large{
		Chat:   chat.New(),
		Top:    top.New(),
		Log:    meshlog.New(),
		Bridge: sites.New(),
		Demo:   demo.New(),
		Bench:  bench.New(),
		Tester: testcmd.New(),
		Man:    newMan(),
	})
	root.Long = `zyre is a node of a Zyre mesh: programs on one network that find each other
without a server, whisper to one peer, shout to a group, and notice who leaves.`
	root.Example = `  zyre demo                         # see a mesh at work; needs no network
  zyre chat                         # chat with everybody on this network
  zyre chat --interface lo          # the same among terminals of this computer
  zyre peers                        # who is there?
  zyre shout CHAT "lunch is ready"  # one message to a group`
	return root
}
