// Package apptest implements "zyre tester app". It runs a user's program on several virtual hosts,
// injects network and host faults from a seed or a [Plan], and then runs the user's check.
//
// A test uses four kinds of processes of this executable:
//
//   - The caller of [Run] stays outside. It receives the events and builds the report.
//   - The sandbox is PID 1 of new mount, PID, IPC and network namespaces, and of a user namespace if
//     the caller is unprivileged. When it exits, the kernel removes everything that the test created.
//   - The lab is the sandbox's child. It creates the hosts, runs the programs and injects the
//     faults. It exits when its standard input closes, and so also when the caller is killed.
//   - A supervisor is the parent of each program, workload and check. It adopts their daemons, and
//     reports every exit to the lab.
package apptest
