// Package logcmd defines the command "log" and its subcommands, except for "log write".
//
// Package collect implements the storage of "zyre log collect". It extends a log store with
// rotation, retention, batching and records of collector downtime. It also queries nodes for the
// services and shared maps shown on the live page.
//
// docs/guide/logging.md describes retention, rotation and batching.
package logcmd
