// Package rollout reports to a publisher what happened to its files on each receiver, and runs the
// receiver's command for each file that arrives. It implements "zyre publish --expect" and "zyre
// receive -- COMMAND". Package content transfers the files themselves.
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
// therefore needs no recovery other than another query.
//
// Each published version gets a sequence number from the publisher's ledger. The number is sent in
// the query, and a receiver requests it if the file is announced first. The receiver stores a file
// only if its publication is newer than the current one, and retries a failed command only for a
// new publication.
//
// The rules are in three pure packages with scripts, and this package only drives them:
//
//   - [Receiver] drives package queue. It owns the service, the stored state and the command.
//   - [Publisher] drives the ledger of package order, which compares publications.
//   - [Tracker] drives package tally. It resolves the expected devices and polls the receivers.
//   - [One] replaces the Tracker for "zyre publish --to", which has a single receiver.
//
// Package status defines the results that both sides exchange. docs/protocols/rollout.md specifies
// the messages and the stored files.
//
// # New publications
//
// A new publication replaces the version on every online device, and retries a failed command. A
// run of "zyre publish" without --stay is always a new publication, and so is one with --stay
// --force. A standing offer (--stay without --force) is new only if it has new content for a name
// that this host has published before. It is not new if the file is unchanged, or if this host has
// never published the name.
//
// A new standing offer overrides publications from other hosts only during its first 10 s. If a
// device connects later, the offer replaces the device's version only if that is known to be older:
// it came from the same host, or the offer has already replaced it on another device. Otherwise,
// the device keeps its version, and the publisher reports a conflict. If the publisher or a device
// loses its state, publish once without --stay. After restoring the counter from a backup, you may
// have to publish twice.
//
// # The install command
//
// ZYRE_PEER is empty if the file arrived before the receiver last restarted.
//
// The command does not start if the publisher has lost its permission, or if the receiver cannot
// record the attempt on disk. An interrupted or queued command runs when the receiver restarts.
// After ten interruptions, it counts as failed.
//
// If a new version arrives while the command runs, standard input still provides the old one, but
// the path refers to the new one. The command then runs again for the new version. The command may
// move or delete the file, but the next version is then sent in full.
//
// If you add a command to an existing inbox, it does not run on the files already there until you
// publish them again. Results are stored in .results-1 in the inbox. To repeat successful commands,
// stop the receiver, delete that file, and publish again.
//
// # Reboots
//
// Some systems, such as BusyBox, send SIGTERM to every process at shutdown. While the receiver is
// shutting down, the command counts as interrupted, and will run again, if SIGTERM or SIGKILL kills
// it or if it exits with code 143 or 137. Any other exit code is its final result, so a script that
// traps SIGTERM should end with "exit 143".
//
// To simulate a reboot, kill the "zyre receive" process. Do not kill the command's parent: that is
// a helper process, and killing it marks the command as failed.
//
// # Other receivers and older releases
//
// The flag --expect also works with "zyre chat", programs that use package content, and "zyre
// receive" 0.1.0, provided that they are still running when the transfers finish. If the files were
// sent to a group, or the program does not call Content.Take, a confirmation means only that the
// receiver downloaded the files and reported no failure.
//
// Older receivers retry a failed command after a reboot, if the publisher is still running. "zyre
// inventory" cannot list their files.
package rollout
