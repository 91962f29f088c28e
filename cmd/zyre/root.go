package main

import (
	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/benchcmd"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/bridgecmd"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/chatcmd"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/democmd"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/logcmd"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/menu"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/testercmd"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/topcmd"
)

func newRoot() *cobra.Command {
	root := menu.New("zyre", menu.Large{
		Chat:   chatcmd.New(),
		Top:    topcmd.New(),
		Log:    logcmd.New(),
		Bridge: bridgecmd.New(),
		Demo:   democmd.New(),
		Bench:  benchcmd.New(),
		Tester: testercmd.New(),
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
