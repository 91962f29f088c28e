//go:build long && unix

package execute

import (
	"fmt"
	"os/exec"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
)

func TestALineageFindsOrphansWithoutTheirEnvironment(t *testing.T) {
	const shell, zyre, guard, command = 10, 20, 30, 40
	// Processes start in the order of their IDs, unless an ID is reused.
	p := func(id, parent, group, session int) process {
		return process{id: id, parent: parent, group: group, session: session, started: int64(id)}
	}
	reused := p(41, initPID, 41, 41)
	reused.started = 99
	for name, c := range map[string]struct {
		own, shared   int
		before, after []process
		want          []int
	}{
		"another group in the command's session": {
			own: command, after: []process{p(42, initPID, 41, command), p(50, initPID, 50, 50)}, want: []int{42},
		},
		"a daemon that was seen, and its child": {
			own:    command,
			before: []process{p(command, guard, command, command), p(41, command, 41, 41)},
			after:  []process{p(41, initPID, 41, 41), p(42, 41, 42, 42)}, want: []int{41, 42},
		},
		"the session of a daemon that has exited": {
			own:    command,
			before: []process{p(command, guard, command, command), p(41, command, 41, 41)},
			after:  []process{p(43, initPID, 42, 41)}, want: []int{43},
		},
		"a reused ID": {
			own:    command,
			before: []process{p(command, guard, command, command), p(41, command, 41, 41)},
			after:  []process{reused, p(42, 41, 41, 41)},
		},
		"zyre's job, with a pipeline and an older orphan": {
			shared: zyre,
			after:  []process{p(25, initPID, zyre, shell), p(35, shell, zyre, shell), p(41, initPID, zyre, shell)}, want: []int{41},
		},
		"the job of a script": {
			shared: shell,
			before: []process{p(command, guard, shell, shell), p(41, command, shell, shell)},
			after:  []process{p(41, initPID, shell, shell), p(50, initPID, shell, shell)}, want: []int{41},
		},
	} {
		l := newLineage(guard, zyre, c.own, c.shared)
		always := []process{p(shell, initPID, shell, shell), p(zyre, shell, max(c.shared, shell), shell), p(guard, zyre, guard, shell)}
		members := func(all []process) (ids []int) {
			for _, p := range l.members(func() []process { return all }, func(p process) bool { return p.parent == guard }) {
				ids = append(ids, p.id)
			}
			return ids
		}
		if c.before != nil {
			members(slices.Concat(always, c.before))
		}
		members(nil) // A listing fails.
		for range 2 {
			if got := members(slices.Concat(always, c.after)); !slices.Equal(got, c.want) {
				t.Errorf("%s: got %v, want %v", name, got, c.want)
			}
		}
	}
}

// Each orphan has left the command's process group, and has no mark in its environment.
func TestUnmarkedOrphansAreStopped(t *testing.T) {
	if _, err := exec.LookPath("bash"); err != nil || len(listProcesses()) == 0 {
		t.Skip("needs bash, and a list of processes")
	}
	const orphan = `unset ZYRE_JOB; bash -c 'set -m; (trap "echo stopped; exit" TERM; sleep 600 & echo started; wait) & read line; sleep %d'`
	t.Run("in the session", func(t *testing.T) {
		r := startScript(t.Context(), t, newSupervisor(t), Command{NoDaemons: true}, fmt.Sprintf(orphan, 0))
		r.line()
		fmt.Fprintln(r.input)
		r.wantEnd("stopped\n", nil)
	})
	t.Run("under a lease", func(t *testing.T) {
		c := Command{NoDaemons: true, Until: func() time.Duration { return clock.SinceBoot() + time.Hour }}
		r := startScript(t.Context(), t, newSupervisor(t), c, fmt.Sprintf(orphan, 2)) // Its parent lives to be listed.
		r.line()
		fmt.Fprintln(r.input)
		r.wantEnd("stopped\n", nil)
	})
}
