package letterscmd

import (
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/letters/boxfile"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/zyre"
)

// maxName is the maximum length of a node's name, in bytes.
const maxName = 255

// ReceiverAddress addresses l to a receiver that is an ID or @SERVICE. If to is a name, ReceiverAddress returns it for
// the caller to resolve. An invalid receiver is a usage error.
func ReceiverAddress(l *letters.Letter, to string) (name string, _ error) {
	service, isService := strings.CutPrefix(to, "@")
	id, notID := zyre.ParseID(to)
	switch {
	case to == "@inbox":
		return "", console.Usagef("@inbox would match any node: expected the name or ID of the receiver")
	case isService:
		l.Service = service
		if err := boxfile.CheckService(service); err != nil {
			return "", &console.UsageError{Err: err}
		}
		return "", nil
	case notID == nil && !id.IsZero():
		l.To = id
		return "", nil
	case notID == nil || to == "" || len(to) > maxName:
		return "", console.Usagef("invalid receiver %q: expected a name of 1 to %d bytes, an ID, or @SERVICE", to, maxName)
	}
	return to, nil
}
