// Package page is part of zrelog: it serves the live page of a log collector. It shows the nodes,
// their groups and their reports, now or at any earlier time that is in the store.
//
// At /metrics, Prometheus gets the metrics of the whole mesh.
//
// The page only sends requests to this server: see api.go. The front end is in folder
// web. Vite builds it into dist, which is embedded.
package page
