// Package doctor implements "zyre doctor". It extends the report of a node with what peers see,
// beacons on other ports and MTU probes, and prints the causes of connection problems with their
// remedies. docs/reference/findings.md describes the findings.
//
// # Warnings from other commands
//
// Other commands print a warning if mismatched security settings keep them from connecting to any
// peer. The warning appears after 3 s, or when the command exits. With a roster, nodes that run as
// the same member do not count as peers. If SWIM is the only discovery method, a wrong passphrase
// is reported as an unreachable seed.
//
// # MTU black holes
//
// Commands run the MTU probe of "zyre doctor" when a transfer stalls. "zyre publish" and "zyre
// call" then print the advice and exit with status 1 within about 40 s, unless another receiver or
// service instance is still reachable. "zyre publish --stay" keeps running, and an undelivered
// letter stays queued. Over a relay or a reverse connection, a call may take a minute to fail, or
// fail without the advice.
//
// The probe works with any Zyre implementation, but tests only outgoing packets.
package doctor
