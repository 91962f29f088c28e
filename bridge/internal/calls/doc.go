// Package calls implements the protocol of a bridge: the format of its messages, the services that
// it exports and imports, and the calls in both directions. Package bridge/internal/engine, on which it
// builds, decides which shouts are forwarded.
//
// It does no I/O. The driver passes it input from the mesh and the NATS server, performs its
// Effects after every input, and calls Tick at the time that Next returns.
//
// # Limits
//
//   - A bridge handles 2048 calls per site or service, and 4096 in total, and then answers BUSY.
//   - It remembers the destinations of 10,000 idempotency keys.
//   - It exports up to 256 endpoints per service, or as many as fit in the server's max_payload. It
//     learns of a changed max_payload when it reconnects, or earlier if the server announces it.
//   - A closing bridge finishes its calls, with an idle timeout of 30 s.
//
// The scripts in testdata demonstrate the rules of both packages.
package calls
