package attachments

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestMain(m *testing.M) { hosttest.Main(m) }
