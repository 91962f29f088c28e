// Package fleet implements "zyre inventory", which lists the files of every receiver, and the recorder, which
// remembers them while devices are offline. The other ends of their calls are in package rollout.
//
// A [Recorder] keeps a call open on each receiver, which returns a rollout.Snapshot when the inbox changes.
// [Fetch] merges what the recorders have stored, in the order of each rollout.Position. [Unknown] is the reason
// why a result may be incomplete. A recorder follows each rollout.StandingOffer in the same way, and
// [Entry.Compare] decides whether a device is behind.
//
// docs/protocols/rollout.md specifies the messages and the stored files.
package fleet
