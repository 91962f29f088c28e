package execute

import (
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"
)

// startFamily starts a shell in its own process group, and returns its PID and that of a child
// that has another group and no mark. Both exit when the test closes their input.
func startFamily(t *testing.T, mark string) (parent, child int) {
	needLinux(t)
	cmd := exec.Command("sh", "-c", `exec 3<&0; (unset ZYRE_JOB; exec setsid sh -c 'echo $$; read line <&3') & wait`)
	cmd.Env = append(os.Environ(), markVariable+"="+mark)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	stdin, _ := cmd.StdinPipe()
	stdout, _ := cmd.StdoutPipe()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		stdin.Close()
		cmd.Wait()
	})
	if _, err := fmt.Fscan(stdout, &child); err != nil {
		t.Fatal(err)
	}
	return cmd.Process.Pid, child
}

func TestProcessSetMembers(t *testing.T) {
	mark := rand.Text()
	parent, child := startFamily(t, mark)
	for set, want := range map[processSet][]int{
		{}:                nil,
		{mark: mark[1:]}:  nil,
		{rootPID: parent}: {child},
		{group: parent}:   {parent, child},
		{group: child}:    {child},
		{mark: mark}:      {parent, child},
	} {
		var got []int
		for _, p := range set.members() {
			got = append(got, p.id)
		}
		if !slices.Equal(got, want) || set.isAlive() != (want != nil) {
			t.Errorf("%+v: members %v, want %v", set, got, want)
		}
	}
}

func TestAZombieIsNotAlive(t *testing.T) {
	cmd := exec.Command("true")
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	defer cmd.Wait()
	pid := cmd.Process.Pid
	for unix.Waitid(unix.P_PID, pid, new(unix.Siginfo), unix.WEXITED|unix.WNOWAIT, nil) == unix.EINTR {
	}
	session, _ := unix.Getsid(0)
	self, _ := readProcess(strconv.Itoa(os.Getpid()))
	got, _ := readProcess(strconv.Itoa(pid))
	if self.started == 0 || got.started < self.started {
		t.Errorf("the process started at %d, and its parent at %d", got.started, self.started)
	}
	want := process{id: pid, parent: os.Getpid(), group: pid, session: session, started: got.started, zombie: true}
	want.ignoredSignals = self.ignoredSignals // as under nohup
	if got != want || (processSet{group: pid}).isAlive() {
		t.Errorf("got %+v, or it counts as alive", got)
	}
}

func TestAnExcludedGroupGetsNoSignal(t *testing.T) {
	mark := rand.Text()
	parent, _ := startFamily(t, mark)
	processSet{mark: mark, excludedGroup: parent}.signal(syscall.SIGKILL)
	var status syscall.WaitStatus
	syscall.Wait4(parent, &status, 0, nil) // The shell exits normally after its child was killed.
	if status.Signaled() {
		t.Errorf("the excluded process got %v", status.Signal())
	}
}
