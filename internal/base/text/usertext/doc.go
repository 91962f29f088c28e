// Package usertext handles text that people type or read.
//
// It escapes untrusted text from peers and plans for display. A peer's name may contain any bytes: a
// terminal would interpret some of them, and formats such as XML and Prometheus reject others.
//
// It normalizes text so that a search ignores color codes, and case and accents in every script.
//
// It parses the durations and sizes in flags and plans, and the URLs of NATS servers, whose passwords may
// contain any character.
package usertext
