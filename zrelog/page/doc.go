// Package page is part of zrelog: it serves the live page of a log collector. It shows the nodes,
// their groups and their reports, now or at any earlier time that is in the store.
//
// At /metrics, Prometheus gets the metrics of the whole mesh.
//
// The page only sends requests to this server: see api.go. The source of the page is in
// web/log at the root of the repository. Run make page to build it into dist, which is embedded.
package page
