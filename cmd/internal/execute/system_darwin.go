package execute

import (
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

// stateZombie is SZOMB of sys/proc.h.
const stateZombie = 5

func listProcesses() []process {
	infos, _ := unix.SysctlKinfoProcSlice("kern.proc.all") // The process group is still known.
	all := make([]process, len(infos))
	for i, info := range infos {
		session, _ := unix.Getsid(int(info.Proc.P_pid)) // It may have exited.
		all[i] = process{
			id:      int(info.Proc.P_pid),
			parent:  int(info.Eproc.Ppid),
			group:   int(info.Eproc.Pgid),
			session: session,
			started: info.Proc.P_starttime.Nano(),
			zombie:  info.Proc.P_stat == stateZombie,

			ignoredSignals: uint64(info.Proc.P_sigignore),
		}
	}
	return all
}

// hasVariable reports whether a process was started with a setting in its environment. It returns false
// for system programs such as /bin/sh, whose environment macOS hides.
func hasVariable(id int, setting string) bool {
	argsAndEnv, _ := unix.SysctlRaw("kern.procargs2", id) // It may be another user's.
	return slices.Contains(strings.Split(string(argsAndEnv), "\x00"), setting)
}
