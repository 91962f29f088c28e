// Package powercut tests what the zyre program has stored when the power fails. Killing a process
// cannot show that, because the kernel still writes its cache. These tests run the program on a
// mounted ext4 image, copy the image without unmounting it, and restart the program on the copy.
//
// The package contains only tests. Most need root on Linux, loop devices, mkfs.ext4 and ip, and
// run in their own mount and network namespaces. Run them with make powercut.
package powercut
