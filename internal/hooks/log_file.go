package hooks

import "os"

// LogFile contains the hooks of a sqlite.Store.
type LogFile struct {
	// Reserve, if it is not nil, is an empty file on the log's disk. The store keeps space allocated to it, with
	// which it can delete records when the disk is full. Truncate the file before opening the log.
	Reserve *os.File
}
