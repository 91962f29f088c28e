package transfer

import (
	"testing"

	"github.com/spf13/pflag"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/base/disk"
)

func TestTheReserveScalesUnlessItIsGiven(t *testing.T) {
	for text, want := range map[string]int64{"": disk.AutoReserve, "0": 0, "2k": 2048} {
		var opt content.Options
		var flags InboxFlags
		fs := pflag.NewFlagSet("", pflag.ContinueOnError)
		flags.Add(fs)
		err := fs.Set("reserve", text)
		if flags.Apply(&opt); err != nil || opt.Room.Reserve != want {
			t.Errorf("--reserve %q: got %d, %v, want %d", text, opt.Room.Reserve, err, want)
		}
	}
}
