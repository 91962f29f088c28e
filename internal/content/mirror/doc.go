// Package mirror decides what the flag --mirror deletes, and when an [Audit] repairs a copy. It is pure.
//
// A receiver marks the receipt of each copy that a --mirror run has delivered or found identical. The mark names
// the sender, and the disk that the original was on. The sender gets a list of its copies, and [NewPlan] compares
// that with the source. Since the receiver keeps these facts, the sender needs no state.
package mirror
