// Package powercut tests what the zyre program has stored when the power fails. Killing a process
// cannot show that, because the kernel still writes its cache. These tests run the program on a
// mounted ext4 image, copy the image without unmounting it, and restart the program on the copy.
//
// The package contains only tests. Most need root on Linux, loop devices, mkfs.ext4 and ip, and
// run in their own mount and network namespaces. Run them with make powercut.
//
// The image is mounted with a commit interval of five minutes, and is copied as soon as a command
// has succeeded, so a missing fsync loses data.
//
// The tests cover received files and their receipts, even in the middle of a group commit, as well as
// maps, keys, rosters, voters and their records, letters, job logs and the collector's log. One fills a tmpfs with a record.
// They do not model other file systems, or storage that ignores flushes.
// TestDamagedCredentialsFailClosed, which make long runs, and the
// tests of each storage package cover files that a power cut has filled with zeros.
package powercut
