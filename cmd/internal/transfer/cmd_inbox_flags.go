package transfer

import (
	"github.com/spf13/pflag"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
)

// InboxFlags are the flags that limit which files a command accepts.
type InboxFlags struct {
	from    []string
	file    string
	inbox   string
	reserve string
}

// Add registers the flags.
func (f *InboxFlags) Add(fs *pflag.FlagSet) {
	cli.NamesVar(fs, &f.from, "from", "", "accept files only from this `peer`; may be repeated. "+
		"Members and roles from the roster, and names from --allow, are authenticated; any other name or "+
		"ID can be forged")
	fs.StringVar(&f.file, "max-file", "", "refuse files above this `size`, such as 500M")
	fs.StringVar(&f.inbox, "max-inbox", "", "refuse files that would make the inbox larger than this\n`size`, such as 20G")
	fs.StringVar(&f.reserve, "reserve", "", "keep at least this `size` free on the disk (default: 5% of the disk, but at most 100M)")
}

// IsSelective reports whether files are accepted only from some peers.
func (f *InboxFlags) IsSelective() bool { return len(f.from) > 0 }

// Apply sets the limits in opt.
func (f *InboxFlags) Apply(opt *content.Options) error {
	opt.Room.Reserve = disk.AutoReserve
	for _, size := range []struct {
		flag, text string
		to         *int64
	}{{"max-file", f.file, &opt.Room.File}, {"max-inbox", f.inbox, &opt.Room.Folder}, {"reserve", f.reserve, &opt.Room.Reserve}} {
		if size.text == "" {
			continue
		}
		n, err := usertext.ParseSize(size.text)
		if err != nil {
			return console.Usagef("--%s: %w", size.flag, err)
		}
		if *size.to = n; n == 0 && size.flag != "reserve" {
			return console.Usagef("--%s %s: the size must be greater than 0", size.flag, size.text)
		}
	}
	opt.From = f.from
	return nil
}
