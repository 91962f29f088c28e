//go:build noswim

package cli

import "github.com/zyremesh/go-zyre/zyre"

// swimDriver is nil, which saves the libraries for DNS, TLS and HTTP that SWIM brings.
var swimDriver zyre.SwimDriver
