// Package diagnosis concludes from the state of a node why peers cannot connect, and what to do about it.
// Node.Diagnose collects the Evidence, and publishes the findings in its report.
//
// A [Mismatch] classifies the differences in security settings that prevent two nodes from connecting,
// and has advice for each. A node records them in zyre.Report.Troubles. Node.Diagnose and the commands
// describe them in the same words. They also share the finding codes and advice for peers that cannot be
// dialed (unreachable.go).
//
// # Views
//
// A view is the list of peers that a node reports to zyre doctor.
//
// The doctor requests views with a header in its HELLO, so no other node ever receives one. A view
// is a whisper of one frame: [ViewFormat], then for each peer its ID, a byte that is 1 if it is ready,
// its name and its endpoint. Each string has a one-byte length prefix.
//
// A view omits leaves other than the doctor: there may be thousands, and each sends its own view.
package diagnosis
