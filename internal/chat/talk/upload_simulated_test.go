//go:build long

package talk

import (
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestAbandonedUploadsExpire(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		mia := ann.admit("Mia")
		first, err := mia.Stage("first", 0)
		ann.must(err)
		second, err := mia.Stage("second", 2)
		ann.must(err)
		time.Sleep(time.Minute)
		_, err = second.Append(t.Context(), 0, strings.NewReader("a"))
		ann.must(err)
		time.Sleep(time.Hour - time.Second)
		check.Equal(t, "staged before the timeout", isStaged(first), true)
		time.Sleep(2 * time.Second)
		check.Equal(t, "staged after the timeout", isStaged(first) || isStaged(second), false)

		last, err := mia.Stage("last", 1)
		ann.must(err)
		ann.current().Dismiss(mia.guest)
		time.Sleep(time.Second)
		check.Equal(t, "staged after a dismissal", isStaged(last), false)
		_, err = mia.Stage("late", 1)
		check.Equal(t, "staging after a dismissal", err, ErrDismissed)
	})
}
