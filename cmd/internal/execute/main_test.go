//go:build !unix

package execute

import (
	"testing"

	"go.uber.org/goleak"

	"github.com/zyremesh/go-zyre/internal/testing/long"
)

func TestMain(m *testing.M) {
	long.Overlap()
	goleak.VerifyTestMain(m)
}
