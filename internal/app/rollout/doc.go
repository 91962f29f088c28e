// Package rollout tells a publisher what happened to its files on each receiver, and runs the
// receiver's command for each file that arrives. It implements "zyre publish --expect" and
// "zyre receive -- COMMAND". Package content transfers the files themselves.
//
//	publisher                                       receiver
//	content.Content ──────── files (FILEMQ) ──────► content.Content
//	      │ events                                        │ events
//	      ▼                                               ▼
//	   Tracker ───── query: names and digests ──────► Receiver ──► command
//	(tally.Engine) ◄──── stream of results ─────── (queue.Engine) ──► journal
//
// The publisher pulls the results: it calls a service on each receiver, which keeps the call open
// and streams every change until no file is pending. A lost connection or a restart on either side
// therefore needs no recovery other than another query. Each query carries a random run ID, by
// which the receiver tells a publisher that asks again from a new publication, which retries a
// failed command.
//
// The rules are in two pure engines with scripts, and this package only drives them:
//
//   - [Receiver] drives package queue. It owns the service, the journal and the command.
//   - [Tracker] drives package tally. It resolves the expected devices and polls the receivers.
//   - [One] is a simpler publisher for "zyre publish --to", which has a single receiver.
//
// Package status defines the results that both sides exchange. docs/protocols/rollout.md specifies
// the messages and the journal.
package rollout
