// Package page is part of zrelog: it serves a log collector's live web page. The page shows the
// nodes, their groups and their records, either live or at any earlier time in the store.
// Prometheus metrics for the whole mesh are served at /metrics. The page tracks up to 1024 groups
// per node.
//
// The page makes requests only to this server; api.go lists them. Its source is in web/log at the
// root of the repository. Run "make page" to build it into dist, which is embedded.
//
// # Reading the page
//
// Gray means that there is no data: the node had not reported yet, or the collector was stopped or
// frozen for over 3 s. The whole page turns gray while the collector is unreachable, or has been
// unable to write for 5 s. After the collector restarts, a node that has not reported since is
// shown as "unknown" for ten minutes. A connection is "unknown" if its ENTER record is neither
// in the log nor among those that its node has resent to this collector.
//
// Events are shown in the collector's time, but log lines keep the timestamps of their nodes. An
// outage is counted from the node's last response, which is an estimate, to its next sign of life. A node that disappeared without a clean shutdown stays listed for a day,
// or until the user clicks "Not expected back". The page shows which replicas are lagging for up to
// 64 shared maps.
//
// # Access
//
// The server of "zyre log collect" accepts 256 authenticated connections, and at most 128 from one
// address. Beyond that, it closes an idle connection or responds with status 503. Unauthenticated
// connections have a separate limit of 128, so they cannot lock you out: a new one replaces the
// oldest from the address that has the most.
package page
