package zyre

import (
	"log/slog"

	"github.com/zyremesh/go-zyre/internal/nodelog"
)

func init() {
	nodelog.Of = func(node any) *slog.Logger { return node.(*Node).logLimiter.log }
}
