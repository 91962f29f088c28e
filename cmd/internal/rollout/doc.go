// Package rollout reports to a publisher what happened to its files on each receiver, and runs the
// receiver's command for each file that arrives. It implements "zyre publish --expect" and "zyre
// receive -- COMMAND". Package content transfers the files themselves.
//
//	publisher                                       receiver
//	content.Content ──────── files (FILEMQ) ──────► content.Content
//	      │ events                                        │ events
//	      ▼                                               ▼
//	   Tracker ───── query: names and digests ──────► Receiver ──► command
//	(engine.Tally) ◄──── stream of results ─────── (engine.Queue) ──► journal
//
// The publisher pulls the results: it calls a service on each receiver, which keeps the call open
// and streams every change until no file is pending. A lost connection or a restart on either side
// therefore needs no recovery other than another query.
//
// Each published version gets a sequence number from the publisher's ledger. The number is sent in
// the query, and a receiver requests it if the file is announced first. The receiver stores a file
// only if its publication is newer than the current one, and retries a failed command only for a
// new publication.
//
// The rules are in the pure package engine, which has scripts, and this package only drives them:
//
//   - [Receiver] drives an engine.Queue. It owns the service, the stored state and the command.
//   - [Publisher] drives an engine.Ledger, which compares publications.
//   - [Tracker] drives an engine.Tally. It resolves the expected devices, polls the receivers, tells
//     the file servers whom to serve, and stores the progress of batches.
//   - [One] replaces the Tracker for "zyre publish --to", which has a single receiver.
//
// A Receiver also gives a [Snapshot] of its inbox to the recorders of package fleet, and a Publisher gives them
// its [StandingOffer].
//
// docs/protocols/rollout.md specifies the messages and the stored files.
package rollout
