// Package calls implements the protocol of a bridge: the format of its messages, the services that
// it exports and imports, and the calls in both directions. Package bridge/engine, on which it
// builds, decides which shouts are forwarded.
//
// It does no I/O. The driver passes it input from the mesh and the NATS server, performs its
// Effects after every input, and calls Tick at the time that Next returns.
package calls
