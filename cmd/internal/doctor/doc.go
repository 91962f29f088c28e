// Package doctor implements "zyre doctor". It extends the report of a node with what peers see,
// beacons on other ports, MTU probes and packet loss, and prints the causes of connection problems with
// their remedies. docs/reference/findings.md describes the findings.
//
// Other commands use the same findings to warn about mismatched security settings, after 3 s without a
// peer or when they exit. With a roster, nodes that run as the same member do not count as peers.
// They also run its MTU probe when a transfer stalls: see docs/guide/slow-links.md.
package doctor
