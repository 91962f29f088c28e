package cli

import (
	"fmt"
	"io"

	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
	"github.com/zyremesh/go-zyre/zyre"
)

// WarnIfWeak prints the warning that a node logs about a weak passphrase. It is for commands that do not show
// their node's log.
func WarnIfWeak(stderr io.Writer, security *zyre.Security) {
	if security != nil && security.Secret != "" && textfile.IsWeak(security.Secret) {
		_, _ = fmt.Fprintln(stderr, "zyre:", textfile.WeakPassphrase) // a failed warning has no other place to go
	}
}
