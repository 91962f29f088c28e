// Package stopping tests how every command of zyre stops. It contains only tests.
//
// The tests form a table. A row is one form of a command, and a column is a situation: a signal while the
// command is idle or busy, a second signal, output that is slow, blocked, closed or full, or a second
// instance. Each cell runs the real program with its own ports and home directory, and checks that:
//
//   - the command exits, and leaves neither processes nor temporary files;
//   - whatever it acknowledged has reached its destination, unless that is stuck, in which case the command
//     reports a count and exits with a nonzero code. There is no count after a second signal or SIGHUP, or if
//     the reader has exited;
//   - exit code 0 means that the command finished its work, or stopped cleanly;
//   - a task that fails after Ctrl-C in a terminal dies of SIGINT;
//   - a command whose product is its output exits if a write fails, and any other daemon keeps working.
//
// TestEveryCommandHasARow fails until a new command has a row in daemons_test.go or tasks_test.go.
//
// Without ZYRE_TEST_LONG=1, only a sample of the cells runs. To select others:
//
//	ZYRE_TEST_LONG=1 go test -tags long ./cmd/internal/suite/stopping -run 'TestTable/^log_collect$/blocked'
//
// The cells need Unix signals and a shell, and are skipped on Windows.
package stopping
