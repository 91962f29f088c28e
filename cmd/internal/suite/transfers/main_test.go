//go:build long

package transfers

import (
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/filemqcmd"
	"github.com/zyremesh/go-zyre/cmd/internal/publish"
	"github.com/zyremesh/go-zyre/cmd/internal/track"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
)

func TestMain(m *testing.M) {
	clitest.Main(m, clitest.Root(publish.NewCommand, transfer.NewReceive, track.NewCommand, filemqcmd.New))
}
