// Package memstore is part of filemq: it keeps files in memory. It has a filemq.Store for tests,
// and for programs whose files are small and short-lived.
package memstore
