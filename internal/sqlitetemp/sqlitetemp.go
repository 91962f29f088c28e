// Package sqlitetemp tells SQLite where to keep its temporary data. It sorts and journals large
// statements in temporary files, and fails with an I/O error if no folder takes them.
package sqlitetemp

import "os"

// Pragma returns a value for the parameter _pragma of a data source. It chooses memory if the
// temporary folder can't be written to, as in a container without one.
func Pragma() string {
	probe, err := os.CreateTemp("", "zyre-probe-")
	if err != nil {
		return "temp_store(MEMORY)"
	}
	_ = probe.Close()           // nothing was written
	_ = os.Remove(probe.Name()) // an empty file does no harm
	return "temp_store(DEFAULT)"
}
