package hooks

// Service contains the hooks of a service.Service. A service.ServeOption sets them.
type Service struct {
	// KeysPerMember scopes idempotency keys to the calling member, so that one member cannot obtain
	// or suppress the result of another member's call by reusing its key.
	KeysPerMember bool
}
