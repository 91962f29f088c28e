// Package strangers tests what an unknown node may do to each command of zyre, and what it sees. It contains
// only tests.
//
// The table in rows_test.go has a row for every command and every method of pipe. Each row runs the real program
// with default settings, on a LAN of two network namespaces. The other host runs the stranger: an ordinary node
// that has been given nothing, but uses every layer and records every packet. A row fails if the stranger
// achieves more than the row states, or less.
//
// TestEveryCommandHasARow and TestEveryMethodHasARow fail until a new command or method has a row.
//
// Without ZYRE_TEST_LONG=1, only a sample of the rows runs. To select others:
//
//	ZYRE_TEST_LONG=1 go test -tags long ./cmd/internal/suite/strangers -run 'TestWhatAStrangerAchieves/^serve'
//
// The rows need Linux, ip and nsenter. They do not need root if users may create namespaces.
package strangers
