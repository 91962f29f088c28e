package transfer

import (
	"github.com/spf13/pflag"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq/dirstore"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
)

// InboxFlags are the flags that limit which files a command accepts.
type InboxFlags struct {
	from []string
	room dirstore.Room
}

// Add registers the flags.
func (f *InboxFlags) Add(fs *pflag.FlagSet) {
	cli.NamesVar(fs, &f.from, "from", "", "accept files only from this `peer`; may be repeated. "+
		"Members and roles from the roster, and names from --allow, are authenticated; any other name or "+
		"ID can be forged")
	cli.SizeVar(fs, &f.room.File, "max-file", "", "refuse files above this `size`, such as 500M")
	cli.SizeVar(fs, &f.room.Folder, "max-inbox", "", "refuse files that would make the inbox larger than this\n`size`, such as 20G")
	f.room.Reserve = disk.AutoReserve
	cli.ParsedVar(fs, "reserve", "", "keep at least this `size` free on the disk (default: 5% of the disk, but at most 100M)", func(text string) (err error) {
		f.room.Reserve, err = usertext.ParseSize(text)
		return err
	})
}

// IsSelective reports whether files are accepted only from some peers.
func (f *InboxFlags) IsSelective() bool { return len(f.from) > 0 }

// Apply sets the limits in opt.
func (f *InboxFlags) Apply(opt *content.Options) {
	opt.Room = f.room
	opt.From = f.from
}
