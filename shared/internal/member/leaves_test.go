package member

import (
	"fmt"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestLeavesSyncWhatIsTooMuchToShout(t *testing.T) {
	s := opened(t, "leaf ANN | joins ANN | done sync ANN | leaf BOB | joins BOB | asks BOB | done sync BOB")
	shouts := func(key, size int) int {
		return strings.Count(s.run(fmt.Sprintf("shouts ANN %d=%s", key, strings.Repeat("x", size))), "shout ")
	}
	check.Equal(t, "shouts of a large value", shouts(0, largeValue+1), 0)
	s.want("wait 1s | done invite BOB", "call invite BOB")

	total := 0
	for key := range 600 {
		total += shouts(1+key, largeValue)
	}
	check.Equal(t, "shouts of a burst", total, 376) // one key's share of the budget
	s.want("wait 5s", "call invite BOB")
	check.Equal(t, "shouts in the next period", shouts(1000, largeValue), 1)
}
