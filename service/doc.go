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
// instances that are busy or lack the endpoint, and avoids those whose node is silent or shutting down.
//
// # Errors and retries
//
// A call runs at most once, unless it is marked [Idempotent]: it moves to another instance only if
// the first rejected it without running the handler. The error tells you whether it ran:
//
//   - [ErrNoInstance]: no node offers the service. The call did not run.
//   - [ErrBusy]: every instance rejected it. The call did not run.
//   - [ErrInDoubt]: the instance disconnected, did not respond in time, or interrupted the handler
//     in order to close. The call may have run.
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
// retries. Once that instance has exited, a retry runs again.
//
// # Large requests and responses
//
// A request, and the response that Call returns, are limited to 16 MiB. [Mesh.Stream] reads a
// response of any size as a sequence of chunks. Between go-zyre nodes, large messages are split so
// that they do not delay small calls. On a slow link, set an idle timeout with [Patience] instead of
// a deadline.
//
// A split message is reassembled before your code sees it. Messages are not split if the peer is a
// third-party implementation without that extension.
//
// The protocol takes a few lines to implement in another language: see
// https://github.com/zyremesh/go-zyre/blob/main/docs/protocols/services.md.
//
// # Permissions
//
// With a roster, callers ignore instances that lack the "serve" permission. If there are only such
// instances for 3 s, the call fails with an error that matches both roster.ErrDenied and
// [ErrNoInstance]. For "zyre call", --wait sets that time.
//
// Rule changes also affect calls in progress. If a caller loses its permission, its queued calls
// are rejected, but running handlers finish. If an instance loses its permission, its callers treat
// it as if it had disappeared.
//
// # Reserved names
//
// These services of go-zyre need no "call" or "serve" rule: the built-in endpoints of
// map/NAME, lease/NAME and zyre-chat/NAME, the service zyre-results, and the service "files" for
// requests created by Content.Offer. In a mesh with a roster, "zyre serve" and "zyre inbox" refuse
// to use these names.
//
// Any member may also call the endpoints $ping, $info and $stats. Every other name needs a rule,
// even a similar one such as files.list.
package service
