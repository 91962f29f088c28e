// Package usertext escapes untrusted text from peers and plans for display. A peer's name may contain any
// bytes: a terminal would interpret some of them, and formats such as XML and Prometheus reject others.
//
// Package searchtext normalizes text so that a search ignores color codes, and case and accents in every script.
//
// Package units parses human-readable durations and sizes in flags and plans.
//
// Package natsurl parses the URLs of NATS servers, whose passwords may contain any character.
package usertext
