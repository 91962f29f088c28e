package hooks

import "context"

// Mesh contains the hooks of a service.Mesh.
type Mesh struct {
	// Ended is canceled when the Mesh can no longer make calls, before its Close or that of its node
	// returns. The layers on top of the Mesh end with it.
	Ended context.Context
}

// Service contains the hooks of a service.Service. A service.ServeOption sets them.
type Service struct {
	// KeysPerMember scopes idempotency keys to the calling member, so that one member cannot obtain
	// or suppress the result of another member's call by reusing its key.
	KeysPerMember bool
}
