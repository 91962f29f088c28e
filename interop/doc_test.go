// Package interop is part of the tests of go-zyre: it runs this project's nodes against third-party
// implementations. These are zyre.js, libzmq, the sockets of go-zeromq/zmq4, and C Zyre and pyre
// where they are installed.
//
// It contains only tests. They need root, two network namespaces and third-party programs, so they
// are built with the tag interop and started by run.sh (make interop). README.md describes the tests.
package interop
