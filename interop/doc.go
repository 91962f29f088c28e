// Package interop is part of the tests of go-zyre: it runs this project's nodes against programs that it did
// not write. These are zyre.js, libzmq, the sockets of go-zeromq/zmq4, and C Zyre and pyre where they are
// installed.
//
// It holds only tests, and they need root, two network namespaces and third-party programs, so they are built
// with the tag interop and started by run.sh (make interop). README.md says what runs against what, and how.
package interop
