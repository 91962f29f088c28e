package boxfile

// FreeSpace lets the tests of whole boxes simulate a disk.
var FreeSpace = &freeSpace
