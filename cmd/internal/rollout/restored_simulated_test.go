package rollout

import (
	"testing"
	"testing/synctest"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/service"
)

func TestAReviewRetriesAnInventoryAndThenDoesWithout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for failures, want := range map[int]int{listAttempts - 1: 1, listAttempts: 0} {
			items := listForReview(t.Context(), func() (Inventory, error) {
				if failures--; failures >= 0 {
					return Inventory{}, service.ErrBusy
				}
				return Inventory{Files: []engine.Item{{File: engine.File{Name: "fw"}}, {}}}, nil
			})
			check.Equal(t, "items to review", len(items["fw"]), want)
		}
	})
}
