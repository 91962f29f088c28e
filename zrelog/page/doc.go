// Package page is part of zrelog: it serves a log collector's live web page. The page shows the
// nodes, their groups and their records, either live or at any earlier time in the store.
// Prometheus metrics for the whole mesh are served at /metrics. The page tracks up to 1024 groups
// per node.
//
// The page makes requests only to this server; api.go lists them. Its source is in web/log at the
// root of the repository. Run "make page" to build it into dist, which is embedded.
package page
