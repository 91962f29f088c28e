// Package service lets the peers of a mesh ask each other for work: a program offers a
// service by name, and any peer calls it and gets an answer. No server stands between
// them.
//
//	// Discard: this program reads no events, and unread ones would stop the node.
//	node, err := zyre.Start(ctx, zyre.Config{Discard: true})
//	...
//	m, err := service.Attach(node, service.Options{})
//	...
//	svc, err := m.Serve("reverse", func(ctx context.Context, r *service.Request) ([]byte, error) {
//		return reversed(r.Body), nil
//	})
//	...
//	answer, err := m.Call(ctx, "reverse", []byte("hello"))
//
// Every peer that offers a service is an instance of it. A call goes to one of them: of
// two drawn at random, to the one with fewer of this node's calls under way. An instance
// in the same program counts too.
//
// # What is known about a failed call
//
// A call runs at most once, unless it is marked Idempotent. It is sent to another
// instance only if the first said that it is busy. The errors tell the rest:
//
//   - [ErrNoInstance]: nobody offers the service. The call did not run.
//   - [ErrBusy]: all instances refused it. The call did not run.
//   - [ErrInDoubt]: the instance left or did not answer in time. The call may have run.
//   - roster.ErrDenied: the rules refuse this caller, or all instances. The call did not
//     run. The error is also a [*Failure] with code 403.
//   - a [*Failure]: the instance says that the call failed, or that it refused it. With code
//     408 (out of time) or 502 (the answer is lost), the error matches ErrInDoubt too.
//
// If the context ended first, the error matches the context's error as well. A call whose
// context has ended before it begins is not sent, and has only that error.
//
// Nobody can know whether a call ran whose instance vanished, so there is no "exactly
// once". Idempotent calls are repeated until they have an answer. With [Key], one
// instance runs repetitions of a call once, and answers all of them alike.
//
// # Large requests and answers
//
// A request, and the answer that Call returns, may have 16 MiB. [Mesh.Stream] takes an
// answer piece by piece without a bound on the whole. Between nodes of this library, large
// requests and answers travel in pieces, so that small calls pass them. On a slow link, bound
// a large call by [Patience] instead of a deadline.
//
// Other languages take part with a few lines: see the documentation of the protocol in
// package engine.
package service
