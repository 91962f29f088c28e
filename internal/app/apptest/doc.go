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
//
// # Fault schedule
//
// In a schedule generated from a seed, one network fault (split, cut, loss or slow) and one host
// fault (freeze, kill or address) can be active at the same time, and delay can overlap with both.
// To let the programs connect, no fault starts in the first 3 s, or in the first fifth of a test
// shorter than 15 s. A restarted program runs for at least 3 s before the check starts.
//
// The delay fault does not need the kernel's netem module. The tester emulates the network in user
// space instead, which limits it to 1 Gbit/s in total. In a test with "--link wifi" or a delay
// fault, the slow fault limits only outgoing traffic.
//
// # Plans
//
// The first three lines of a plan (its version, hosts and duration) are optional, and --hosts and
// --duration override them. By default, the test ends 2 s after the last fault. The following rules
// apply to the faults:
//
//   - "split host-1" isolates that host from all others. If you list both sides, any unlisted host
//     can reach both.
//   - Splits and cuts may overlap freely. Two other faults of the same kind must not affect a host
//     at the same time, and neither may freeze and kill.
//   - If two hosts both have a delay, packets between them get the larger latency.
//   - A plan is limited to 150,000 faults and 16 MiB.
//
// With "--dir DIR", each run saves its plan as DIR/faults.plan, overwriting that file unless you
// passed it as --plan. Otherwise, the latest 100 plans are kept in ~/.cache/zyre/plans. The tester
// warns about files from an earlier run in DIR, but does not delete them.
//
// # Environment
//
// On every host, ZYRE_INTERFACE and ZSYS_INTERFACE are eth0, and PYTHONUNBUFFERED is 1.
// XDG_CONFIG_HOME is .config in the working directory. If an HTTP proxy is in use, no_proxy and
// NO_PROXY are extended with the host names. The tester also sets ZYRE_TESTER_HOST,
// ZYRE_TESTER_HOSTS and PWD, and with --user, USER and LOGNAME. All other variables except
// ZYRE_NAME are inherited.
//
// The paths of executables, and of scripts passed to a known interpreter, are made absolute. This
// also works in the workload, the check and "sh -c", but only up to the first quotation mark or
// backslash in the shell command.
//
// # Exits and missing commands
//
// The tester handles these special cases:
//
//   - If the program or a workload command is missing or not executable, or the workload or check
//     has a shell syntax error, the test does not start, and the exit code is 2.
//   - If a command in the check is missing or not executable, the test starts with a warning,
//     because the programs may still create that command.
//   - If a program exits with 0, the test continues, as do the program's background processes. A
//     later kill fault restarts the program.
//   - If a daemon exits with an error, or is killed by a signal other than SIGTERM, SIGINT or
//     SIGHUP, the test fails immediately.
//   - If any other orphaned process fails, it is reported, but only a crash signal such as SIGSEGV
//     or SIGABRT fails the test.
//   - After Ctrl-C, the test is reported as "not complete", and the exit code is 1.
//   - If the check hangs, it and its child processes are killed when --settle expires.
//   - When the test ends, the programs get SIGTERM, and SIGKILL after 2 s. Their exit codes are
//     ignored.
//
// The tester treats an orphaned process as a daemon if it has started a new session, or has
// outlived the program.
//
// The search for missing commands does not look inside scripts or "sh -c", and stops at shell
// constructs such as if, cd and ||. If the test itself creates a command, quote its name to exclude
// it from the search:
//
//	--workload 'sleep 5; "./client"'
//
// # Isolation
//
// The flag --user maps nobody (UID 65534) to the caller's account in a user namespace, and drops
// all Linux capabilities. Without --user, the programs of an unprivileged caller appear to run as
// root, but have only the caller's permissions outside the test. Even after Ctrl-C or "kill -9", a
// test leaves nothing behind except its plan and the files requested with --dir and --html.
package apptest
