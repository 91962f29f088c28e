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
//
// # Output limits
//
// The timeline shows the first 2000 bytes of each line. Each host may print a burst of 1000 lines,
// and then 50 per second; a long line counts once more for every 200 bytes. Above that rate, the
// last 40 lines of each second are still shown. The HTML report keeps the first 500 and the last
// 1500 lines of each host.
//
// For the check, the timeline shows the first attempt, the last, and one every 5 s, unless the
// output is unchanged. It shows only the last 40 lines of an attempt.
package apptest
