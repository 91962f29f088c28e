// Package service provides request-reply calls between the nodes of a mesh. A program offers a
// service under a name, and any peer can call it. There is no broker, registry or load balancer.
//
//	// Set Discard if the program does not read events: unread ones would stall the node.
//	node, err := zyre.Start(ctx, zyre.Config{Discard: true})
//	...
//	defer node.Shutdown(ctx)
//	m, err := service.Of(node)
//	...
//	svc, err := m.Serve("reverse", func(ctx context.Context, r *service.Request) ([]byte, error) {
//		return reversed(r.Body), nil
//	})
//	...
//	answer, err := m.Call(ctx, "reverse", []byte("hello"))
//
// [Func] and [Do] do the same with JSON values instead of bytes.
//
// # Load balancing
//
// Every node that offers a service is an instance of it, including the caller's own node. The caller
// picks two instances at random, and uses the one to which it has fewer calls in flight. It skips
// instances that are busy or lack the endpoint.
//
// # Errors and retries
//
// A call runs at most once, unless it is marked [Idempotent]: it moves to another instance only if
// the first rejected it without running the handler. The error tells you whether it ran:
//
//   - [ErrNoInstance]: no node offers the service. The call did not run.
//   - [ErrBusy]: every instance rejected it. The call did not run.
//   - [ErrInDoubt]: the instance disconnected or did not respond in time. The call may have run.
//   - roster.ErrDenied: the roster's rules deny this caller, or all instances. The call did not
//     run. The error is also a [*Failure] with code 403.
//   - a [*Failure]: the instance reports that the call failed or was rejected. With code 408
//     (timeout) or 502 (response lost), the error also matches ErrInDoubt.
//
// If the context is canceled or expires during the call, the error also matches the context's error.
// If the context is already done when the call starts, nothing is sent, and the error matches only
// the context's error.
//
// A caller cannot know whether a call ran on an instance that disappeared, so there is no
// exactly-once delivery. An idempotent call is retried on another instance whenever its instance
// disappears. With [Key], an instance runs a call only once, and returns the stored response to its
// retries.
//
// # Large requests and responses
//
// A request, and the response that Call returns, are limited to 16 MiB. [Mesh.Stream] reads a
// response of any size as a sequence of chunks. Between go-zyre nodes, large messages are split so
// that they do not delay small calls. On a slow link, set an idle timeout with [Patience] instead of
// a deadline.
//
// The protocol takes a few lines to implement in another language: see
// https://github.com/zyremesh/go-zyre/blob/main/docs/protocols/services.md.
package service
