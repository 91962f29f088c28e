// Package apptest runs a user's program on several hosts of a netlab, causes faults, and
// judges the result. It is the work of "zyre tester app".
//
// A test has three processes of this program:
//
//   - The caller of [Run] stays outside. It receives the events, and prints the report.
//   - The sandbox is the first process of new namespaces for mounts, processes and the network,
//     and for users if the caller lacks the privilege. When it ends, the kernel removes
//     all that the test has made.
//   - The lab is the child of the sandbox. It makes the hosts, and runs the programs. It ends
//     when its standard input is closed, so it also ends when the caller is killed.
package apptest
