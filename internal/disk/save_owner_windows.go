package disk

import "io/fs"

// takeOwner does nothing: a file on Windows belongs to the user that creates it.
func takeOwner(string, fs.FileInfo) error { return nil }
