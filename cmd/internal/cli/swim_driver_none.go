//go:build noswim

package cli

import "github.com/zyremesh/go-zyre/zyre"

// swimDriver is nil, which avoids linking the DNS, TLS and HTTP libraries that SWIM depends on.
var swimDriver zyre.SwimDriver
