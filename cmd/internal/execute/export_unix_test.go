//go:build unix

package execute

// GuardIsSubreaper lets the tests of the commands leave out the orphans that only a subreaper can find.
const GuardIsSubreaper = guardIsSubreaper

// UntilReported returns the start of a script whose guard will be killed. Where environments are hidden, zyre
// finds a command only after the guard has reported it, so the script waits for that. The guard then closes its
// copy of the script's output.
func UntilReported() string {
	if guardIsSubreaper {
		return ""
	}
	return `for file in /proc/$PPID/fd/[3-9] /proc/$PPID/fd/??; do
		while [ "$file" -ef /proc/$$/fd/1 ]; do :; done
	done
	`
}
