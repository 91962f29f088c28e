package mirror

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

func TestMain(m *testing.M) {
	long.Overlap()
	hosttest.Main(m)
}
