// Package stored tests every file of docs/reference/stored-data.md. It contains only tests, for Linux.
//
// The tests form a table of the files in rows_test.go and the situations in situations_test.go. Each cell runs
// the real program, as the user nobody if root runs the tests, and checks for a result from results_test.go.
// Without ZYRE_TEST_LONG=1, only a sample of the cells runs. make postgres runs those of the PostgreSQL log.
// To select others:
//
//	ZYRE_TEST_LONG=1 go test -tags long ./cmd/internal/suite/stored -run 'TestTable/^map$/truncated'
package stored
