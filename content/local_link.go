package content

import (
	"context"
	"io/fs"

	"github.com/zyremesh/go-zyre/filemq"
)

// hasLocalLink reports whether an inbox that receives no links has this one from its user. Only a sender that may
// publish the name without anyone's consent learns that.
func (b *inbox) hasLocalLink(ctx context.Context, name string, want filemq.SHA256) bool {
	if b.rights.check(name) != nil || b.ask != nil {
		return false
	}
	if info, err := b.senders.Lstat(name); err != nil || info.Mode().Type() != fs.ModeSymlink {
		return false
	}
	present, err := b.senders.ReadDigest(ctx, name)
	return err == nil && present == want
}
