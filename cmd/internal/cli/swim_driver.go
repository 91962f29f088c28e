//go:build !noswim

package cli

import "github.com/zyremesh/go-zyre/gossip/swim"

var swimDriver = swim.Driver
