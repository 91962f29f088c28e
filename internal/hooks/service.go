package hooks

import "context"

// Mesh contains the hooks of a service.Mesh.
type Mesh struct {
	// Ended is canceled when the Mesh can no longer make calls, before its Close or that of its node
	// returns. The layers on top of the Mesh end with it.
	Ended context.Context
	// Release ends the use of a borrowed Mesh. It closes the Mesh, unless the application has obtained it too.
	Release func(context.Context) error
	// Serves reports whether the node offers a service with a handler that is not Relayed.
	Serves func(service string) bool
}

// MeshOptions contains the hooks of a service.Options.
type MeshOptions struct {
	// Borrow makes service.Attach return the Mesh of the node if it has one. Otherwise, the options apply
	// until the application calls service.Of or service.Attach. A Mesh can have only one borrower.
	Borrow bool
}

// Service contains the hooks of a service.Service. A service.ServeOption sets them.
type Service struct {
	// ReceivesLetters scopes idempotency keys to the calling member, so that one member cannot obtain or suppress the
	// result of another member's letter. During Node.Shutdown, all endpoints stay open for its running handlers.
	ReceivesLetters bool
	// Relayed marks an endpoint that a bridge offers on behalf of another site.
	Relayed bool
	// IsLayer marks a layer's endpoint that has no reserved name. The application's handlers may depend on it, so
	// it accepts calls until Node.Shutdown reaches it.
	IsLayer bool
}

// LayerEndpoint is a service.ServeOption that sets Service.IsLayer.
func LayerEndpoint[S Holder[Service]](s S) { Of(s).IsLayer = true }
