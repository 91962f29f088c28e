package chat

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strconv"

	"git.sr.ht/~jackmordaunt/go-toast/wintoast"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
)

const (
	// activatorClass is the COM class to which Windows reports clicks.
	activatorClass = "{6B1D3C52-8E47-4F0A-9C35-2A7E5D90B4F1}"
	toast          = `<toast launch="%d"><visual><binding template="ToastGeneric"><text>%s</text><text>%s</text></binding></visual></toast>`
)

// system uses the library's COM interface. Its PowerShell fallback would put the text in a script.
type system struct {
	onClick      func(id uint32)
	isRegistered bool
}

func (s *system) show(_ context.Context, note *Notification) error {
	if !cli.MayUseDesktop {
		return ErrNoDesktop
	}
	if !s.isRegistered {
		if err := wintoast.SetAppData(wintoast.AppData{AppID: appName, GUID: activatorClass}); err != nil {
			return err
		}
		wintoast.SetActivationCallback(func(_, launch string, _ []wintoast.UserData) {
			if id, err := strconv.ParseUint(launch, 10, 32); err == nil {
				s.onClick(uint32(id))
			}
		})
		s.isRegistered = true
	}
	if note.id == 0 {
		note.id = rand.Uint32() // notifications outlive the process
	}
	return wintoast.Push(fmt.Sprintf(toast, note.id, usertext.XML(note.Title), usertext.XML(note.Body)))
}

// hide does nothing, because this interface cannot remove a notification.
func (*system) hide(uint32) {}

func (*system) close() {}
