// Package engine contains the rules of roll-outs. It is pure, and the scripts in testdata show every
// rule. status.go defines the result of a file at a receiver, which both sides share.
//
// # The receiver
//
// A [Queue] makes the decisions of a receiver in a roll-out: when the command runs for a file, what the
// journal records, and what each publisher is told.
//
// Its driver, rollout.Receiver, passes in the events of the inbox, the
// queries of publishers and the outcomes of commands, and performs the [QueueEffects] after each input.
//
// Each path in the inbox has a [Record], which decides the version that may be received, and
// at most one [Job], for the version that arrived last:
//
//	               delivered, or published again
//	   ┌──────────────────────────────────────────────────┐
//	   ▼                                                  │
//	waiting (Due) ──┬── the command fails ─────────► failed (Held)
//	                ├── the file is unusable ──────► refused (Held)
//	                └── the command succeeds ──────► ok (Succeeded)
//
// The lower-case word is the state that publishers see, and the other is the [Stage] in the
// journal. Every state survives a restart. Only a new publication retries a failed job, whereas any
// offer retries a refused one, whose command has not run. A new version replaces the job in any
// state, but it is not stored while the command is running or awaits its second attempt: see [Queue.Lock].
//
// # The order of publications
//
// Which of two publications of a file is newer is decided without using clocks.
//
// A publisher keeps a [Ledger] with a logical counter, which gives each publication a [Stamp]. Its
// [Offer] also lists the publications that it replaces, as a version vector. A receiver keeps a
// [Record] for each file, which accepts an offer only if it is provably newer, or if someone is
// publishing it explicitly right now.
//
// # The publisher
//
// A [Tally] makes the decisions of a publisher in a roll-out: which receivers to poll for their results,
// which of them may get the files, how long to wait, and what the verdict on each device is.
//
// Its driver, rollout.Tracker, passes in the peers, the progress of transfers
// and the answers of receivers, and performs the [TallyEffects] after each input. The engine sets no
// deadline, because the driver calls [Tally.Look] periodically.
//
// A [Device] is what the user expects, and a receiver is one node that accepts files. A device may
// have no receiver, several at the same time, or a new one after each restart. If no device is expected, all
// receivers with a command are awaited, so that a failure is never overlooked. Otherwise, the others are left out.
package engine
