package actor

import (
	"os"
	"os/exec"
	"strconv"
	"time"
)

// Now returns the timestamp for records, in Unix nanoseconds. It is monotonic, and is based on the
// wall clock at the start of the first process. Processes started by StartProcess agree on it, even
// if the system clock is changed.
func Now() int64 { return epoch + monotonic() }

// epoch is the time at which the monotonic clock of all processes was zero.
var epoch = inheritedEpoch()

const envEpoch = "ZYRE_TESTER_EPOCH"

func inheritedEpoch() int64 {
	if n, err := strconv.ParseInt(os.Getenv(envEpoch), 10, 64); err == nil {
		return n
	}
	return time.Now().UnixNano() - monotonic()
}

// inherit makes Now of the new process agree with ours.
func inherit(cmd *exec.Cmd) {
	cmd.Env = append(cmd.Environ(), envEpoch+"="+strconv.FormatInt(epoch, 10))
}
