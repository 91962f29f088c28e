// Package logparse converts the log lines of other programs to records, for "log write --parse". It recognizes
// the JSON of journald and Docker, other JSON, logfmt and plain text, also after the headers of containers and syslog,
// and joins stack traces to their records. It performs no I/O and reads no clock.
package logparse
