package beacon

import (
	"os"
	"testing"
)

func TestLoopbackWithoutBroadcast(t *testing.T) {
	if os.Getenv(envLink) == "" {
		runInNamespace(t, "^"+t.Name()+"$")
		return
	}
	ip(t, "link", "set", "lo", "up")
	ip(t, "route", "del", "broadcast", "127.255.255.255", "table", "local")
	ip(t, "route", "del", "local", "127.0.0.0/8", "table", "local")
	if loopbackBroadcasts() {
		t.Fatal("the probe finds broadcasts")
	}
	TestTwoProcessesHearEachOther(t)
}
