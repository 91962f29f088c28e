// Package memstore is part of filemq: it implements filemq.Store in memory, for tests and for
// programs whose files are small and short-lived.
package memstore
