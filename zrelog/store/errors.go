package store

import "errors"

// Errors returned by stores. Test for them with errors.Is.
var (
	// ErrFilter means that a Filter is invalid.
	ErrFilter = errors.New("bad filter")
	// ErrUnknownNode means that a name in a Filter matches no node that the log has ever stored.
	ErrUnknownNode = errors.New("no node in the log has the name or ID prefix")
	// ErrMissing means that the database does not exist and Open was told not to create it.
	ErrMissing = errors.New("no such database")
	// ErrForeign means that a file or database is not a log.
	ErrForeign = errors.New("not a log database")
	// ErrNewer means that the database was upgraded by a later version of this program.
	ErrNewer = errors.New("the database was written by a later version of zyre: use that version")
	// ErrCorrupt means that the stored data is damaged.
	ErrCorrupt = errors.New("the database is damaged")
	// ErrFull means that the disk or database is full. No part of the batch was stored.
	ErrFull = errors.New("the disk or database is full: free some space, or keep fewer records")
	// ErrReadOnly means that the database can be read, but not written.
	ErrReadOnly = errors.New("the database cannot be written")
	// ErrBusy means that another program has locked the database for too long.
	ErrBusy = errors.New("another program is using the database")
	// ErrClosed means that the store was closed.
	ErrClosed = errors.New("the store is closed")
)
