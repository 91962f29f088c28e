// Package stored tests what zyre does with each file that it stores. It contains only tests.
//
// The tests form a table. A row is a file from docs/reference/stored-data.md. A column is a situation: the
// file is from a newer release, unreadable, missing, truncated, ends with zeros, is behind a symbolic link or a
// dangling one, is in a read-only directory, or was last used by root. Each cell runs the real program on a
// copy of files that the program has written, and checks for one of the results in results_test.go.
//
// TestThePageIsCovered fails until a new file on that page has a row in rows_test.go.
//
// A quick run tests a sample of the cells. To select others:
//
//	ZYRE_TEST_LONG=1 go test ./cmd/internal/suite/stored -run 'TestTable/^map$/truncated'
//
// The tests run only on Linux. If root runs them, the program runs as the user nobody. Otherwise the last
// column is skipped. The PostgreSQL log is tested by make postgres.
package stored
