package naming

import (
	"context"
	"strings"
)

// Upkeep is the traffic with which the members of a map compare their copies. It contains no entries, so nothing
// is lost if it does not arrive before a node stops. Flow control counts as upkeep too, because it matters only
// together with the messages that it paces.

const (
	// UpkeepID begins the ID of a call that is upkeep.
	UpkeepID = "upkeep-"
	// ProbeID begins the ID of a call that only asks for a sign of life. UpkeepID may follow it.
	ProbeID = "zsv-pieces-"
)

// IsUpkeepCall reports whether a call is upkeep. A put without entries is an invitation to sync.
func IsUpkeepCall(name string, body []byte) bool {
	if !strings.HasPrefix(name, MapService) {
		return false
	}
	_, endpoint, _ := strings.Cut(name, ".")
	isInvitation := endpoint == "put" && len(body) == 0
	return endpoint == "sync" || endpoint == "$ping" || isInvitation
}

// IsUpkeepID reports whether a caller has marked the call with this ID as upkeep.
func IsUpkeepID(id string) bool { return strings.HasPrefix(strings.TrimPrefix(id, ProbeID), UpkeepID) }

// UpkeepKey is the context key of WithUpkeep.
type UpkeepKey struct{}

// WithUpkeep returns the context for whispering messages of services. If isUpkeep is true, a closing node
// neither awaits nor reports them.
func WithUpkeep(ctx context.Context, isUpkeep bool) context.Context {
	if !isUpkeep {
		return ctx
	}
	return context.WithValue(ctx, UpkeepKey{}, true)
}
