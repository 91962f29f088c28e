package node

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
)

// Each resume repeats the introductions, so a peer could otherwise make its relay flood the others.
func TestIntroductionsOfAResumingPeerWaitForItsBudget(t *testing.T) {
	const introduction = "node peer A0000000"
	s := newScript()
	s.play(t, `config relay
		start
		10ms meet-paths B0000000 in2 endpoint tcp://10.0.0.3:5000 groups [] status 0 name bob X-ZYRE-SESSION=b1,1,0,0 X-ZYRE-ACKS=1
		10ms meet-paths A0000000 in4 endpoint tcp://10.0.0.2:5000 groups [] status 0 name ann X-ZYRE-SESSION=a1,1,0,0 X-ZYRE-ACKS=1`)
	do := func(format string, args ...any) string {
		return s.do(enginetest.Read(t, fmt.Sprintf(format, args...)))
	}
	resume := func() string {
		do(`%s lost %s broken "reset"`, s.now, s.dialled)
		return do("%s up %s local 10.0.0.1:33000 remote 10.0.0.2:5000 peer A0000000 preambles", s.now, s.dialled)
	}
	for round := range 2 {
		for count := 0; strings.Contains(resume(), introduction); count++ {
			if count > 2000 {
				t.Fatalf("round %d: no introduction is postponed", round)
			}
		}
		resume()
		if got := strings.Count(do("run %s", s.now.Add(5*time.Millisecond)), introduction); got != 1 {
			t.Errorf("round %d: the postponed introduction is sent %d times within 5 ms, want once", round, got)
		}
	}
}
