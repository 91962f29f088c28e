//go:build long && unix

package execute_test

import (
	"fmt"
	"os/signal"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// runaways starts processes that ignore SIGTERM, and leave the script's process group, session or
// parentage as far as the system has the tools and can find them. It then says "up" and the number of
// its parent.
var runaways = `
stay='trap "" TERM HUP INT; echo >>ready; exec sleep 600'
mkfifo ready; exec 7<>ready
for how in env nohup ` + map[bool]string{true: `setsid "timeout 600"`}[execute.GuardIsSubreaper] + `; do
	command -v ${how% *} >/dev/null || continue
	($how sh -c "$stay" </dev/null >/dev/null 2>&1 &); read line <&7
	$how sh -c "$stay" </dev/null >/dev/null 2>&1 & read line <&7
done
echo up $PPID >&8
`

func TestACommandStartsWithDefaultSignals(t *testing.T) {
	forEach(t, allUsers, func(r *trial) {
		r.prepare(`for s in HUP INT TERM PIPE; do sh -c "kill -$s \$\$; echo survives $s" >&8; done; echo tried >&8`)
		r.zyre.Args = append([]string{"sh", "-c", `trap "" HUP INT TERM PIPE; exec "$@"`, "sh"}, r.zyre.Args...)
		r.zyre.Path = "/bin/sh"
		r.launch()
		if line := r.nextLine(); line != "tried" {
			r.t.Error(line)
		}
	})
}

func TestACommandIsDoneWhenItsProcessExits(t *testing.T) {
	forEach(t, allUsers, func(r *trial) {
		r.start(`sleep 600 & printf 'last%s' word; exit 7`)
		switch r.user.name {
		case serve.name:
			r.wantPrinted(r.peer.Stderr, "exit code 7")
			r.wantPrinted(r.peer.Stdout, "lastword")
		case hold.name:
			r.wantExit(7)
			r.wantPrinted(r.output, "lastword")
		default:
			r.wantPrinted(r.output, "exit code 7")
		}
		r.wantNoneLeft()
	})
}

func TestOutputIsStreamed(t *testing.T) {
	forEach(t, []user{serve, listen, hold}, func(r *trial) {
		r.start(`printf 'step%d' 1; read line <&9`)
		r.wantPrinted(r.answer(), "step1")
	})
}

func TestEndlessOutputStopsTheCommand(t *testing.T) {
	forEach(t, long.Pick([]user{inbox}, []user{serve, inbox}), func(r *trial) {
		if r.user.name == serve.name {
			r.user.trigger = []string{"call", "job", "--json", "--wait", "1m"}
		}
		r.start(runaways + `yes`)
		if code := r.peer.Exit(); code != 1 || !strings.Contains(r.peer.Stderr.String(), "more than") {
			r.t.Errorf("exit code %d, %s", code, r.peer.Stderr)
		}
		r.wantNoneLeft()
	})
}

func TestNoProcessOutlivesAKill(t *testing.T) {
	t.Parallel()
	for name, victim := range map[string]func(zyre, guard int) int{
		"of zyre":      func(zyre, _ int) int { return zyre },
		"of its group": func(zyre, _ int) int { return -zyre },
		"of the guard": func(_, guard int) int { return guard },
	} {
		t.Run(name, func(t *testing.T) {
			forEach(t, allUsers, func(r *trial) {
				r.start(execute.UntilReported() + runaways + `wait`)
				guard, err := strconv.Atoi(strings.TrimPrefix(r.nextLine(), "up "))
				r.must(err)
				r.must(syscall.Kill(victim(r.zyre.Process.Pid, guard), syscall.SIGKILL))
				r.wantNoneLeft()
			})
		})
	}
}

func TestADaemonRunsUntilZyreExits(t *testing.T) {
	if !execute.GuardIsSubreaper {
		t.Skip("the daemon may lose its parent before it is listed")
	}
	forEach(t, []user{serve, inbox, listen}, func(r *trial) {
		// The first process is killed with the script's process group, and so closes the pipe.
		r.start(`command -v setsid >/dev/null || { echo skip >&8; exit; }
			mkfifo attached; sleep 600 >attached 2>&1 &
			setsid sh -c 'cat attached; echo alone >&8; read line <&9; echo $line >&8; exec sleep 600' >/dev/null 2>&1 &`)
		if r.nextLine() == "skip" {
			r.t.Skip("needs setsid")
		}
		r.scriptInput.WriteString("alive\n")
		if line := r.nextLine(); line != "alive" {
			r.t.Fatalf("the daemon says %q", line)
		}
		r.signal(syscall.SIGTERM)
		r.wantExit(0)
		r.wantNoneLeft()
	})
}

func TestTheFirstSignalWaitsForTheCommand(t *testing.T) {
	forEach(t, []user{serve, inbox}, func(r *trial) {
		r.start(`read line <&9; echo $line`)
		r.must(syscall.Kill(-r.zyre.Process.Pid, syscall.SIGINT)) // as Ctrl-C does
		r.wantPrinted(r.output, "waiting for 1 command")
		r.scriptInput.WriteString("finished\n")
		r.wantPrinted(r.answer(), "finished")
		r.wantExit(0)
	})
}

func TestTheSecondSignalStopsAllProcesses(t *testing.T) {
	forEach(t, long.Pick([]user{serve}, []user{serve, inbox, hold}), func(r *trial) {
		r.start(`trap "" TERM` + runaways + `wait`)
		r.nextLine()
		r.signal(syscall.SIGTERM)
		r.wantPrinted(r.output, "another Ctrl-C or SIGTERM")
		r.signal(syscall.SIGTERM)
		r.wantNoneLeft()
		if r.user.name == hold.name {
			r.wantExit(137)
			return
		}
		r.wantExit(1)
		r.wantPrinted(r.output, "stopped 1 command because of a signal")
	})
}

func TestDrainLimitsTheWait(t *testing.T) {
	forEach(t, []user{serve, inbox}, func(r *trial) {
		r.start(`trap "echo asked >&8; exit" TERM; echo up >&8; read line <&9`, "--drain", "10ms")
		r.nextLine()
		r.signal(syscall.SIGTERM)
		if rest := r.wantNoneLeft(); rest != "asked\n" {
			r.t.Errorf("the script has said %q", rest)
		}
		r.wantExit(1)
	})
}

// shutDown sends SIGTERM to zyre, its children and the script, which must have said the IDs of its guard and itself.
func (r *trial) shutDown() {
	var guard, script int
	_, err := fmt.Sscan(r.nextLine(), &guard, &script)
	r.must(err)
	hosttest.SignalChildren(r.t, r.zyre.Process.Pid, syscall.SIGTERM)
	r.signal(syscall.SIGTERM)
	r.wantPrinted(r.output, "another Ctrl-C or SIGTERM")
	r.must(syscall.Kill(-script, syscall.SIGTERM))
}

func TestACommandThatAShutdownSignalsHasNoResult(t *testing.T) {
	t.Parallel()
	for name, action := range map[string]string{"no trap": "-", "exit 0": "'exit 0'", "exit 1": "'exit 1'"} {
		t.Run(name, func(t *testing.T) {
			forEach(t, []user{inbox, listen}, func(r *trial) {
				r.start("trap " + action + ` TERM; sh -c 'echo $* >&8; exec cat <&9' - $PPID $$`)
				r.shutDown()
				if r.user.name == listen.name {
					r.wantExit(1)
					r.wantPrinted(r.output, "events left unprocessed: 1")
					return
				}
				r.wantExit(0)
				clitest.Start(r.t, nil, append(clitest.OnLoopback(r.port, inbox.args(r)...), "--", "echo", "second attempt")...)
				if code := r.peer.Exit(); code != 0 || !strings.Contains(r.answer().String(), "second attempt") {
					r.t.Errorf("post: exit code %d\n%s%s", code, r.answer(), r.peer.Stderr)
				}
			})
		})
	}
}

// A script that restarts zyre's service would otherwise do so forever.
func TestACommandThatIgnoresAShutdownKeepsItsResult(t *testing.T) {
	if runtime.GOOS != "linux" && runtime.GOOS != "darwin" {
		t.Skip("cannot list processes")
	}
	forEach(t, []user{inbox, listen}, func(r *trial) {
		r.start(`trap '' TERM; echo $PPID $$ >&8; read line <&9; echo $line`)
		r.shutDown()
		r.scriptInput.WriteString("finished\n")
		r.wantExit(0)
		r.wantPrinted(r.answer(), "finished")
	})
}

func TestTheFirstSignalReachesTheCommand(t *testing.T) {
	long.Only(t)
	forEach(t, []user{hold}, func(r *trial) {
		r.start(reportsSignals + runaways + `wait`)
		r.nextLine()
		r.signal(syscall.SIGINT)
		if rest := r.wantNoneLeft(); rest != "INT\n" {
			r.t.Errorf("the script has got %q", rest)
		}
		r.wantExit(5)
	})
}

const reportsSignals = `for s in INT TERM; do trap "echo $s >&8; exit 5" $s; done`

func TestTheSecondSignalStopsTheCommandOfListen(t *testing.T) {
	forEach(t, []user{listen}, func(r *trial) {
		r.start(reportsSignals + runaways + `wait`)
		r.nextLine()
		r.signal(syscall.SIGINT)
		r.wantPrinted(r.output, "another Ctrl-C or SIGTERM")
		r.signal(syscall.SIGINT)
		if rest := r.wantNoneLeft(); rest != "TERM\n" {
			r.t.Errorf("the script has got %q", rest)
		}
		r.wantExit(1)
		r.wantPrinted(r.output, "events left unprocessed: 1")
	})
}

func TestTheJobOfAFrozenHolderIsStopped(t *testing.T) {
	long.Only(t)
	forEach(t, []user{hold}, func(r *trial) {
		r.start(runaways + `wait`)
		r.nextLine()
		r.must(syscall.Kill(-r.zyre.Process.Pid, syscall.SIGSTOP))
		r.wantNoneLeft()
		r.signal(syscall.SIGCONT)
		r.wantPrinted(r.output, "this node has lost")
	})
}

func TestAClosedTerminalStopsTheCommand(t *testing.T) {
	if signal.Ignored(syscall.SIGHUP) {
		t.Skip("runs under nohup")
	}
	forEach(t, allUsers, func(r *trial) {
		r.start(`trap "echo asked >&8; exit" TERM; echo up >&8; read line <&9`)
		r.nextLine()
		r.signal(syscall.SIGHUP)
		if rest := r.wantNoneLeft(); rest != "asked\n" {
			r.t.Errorf("the script has said %q", rest)
		}
	})
}
