// Package nodelog lets a layer without a logger of its own write to the log of its node.
package nodelog

import "log/slog"

// Of returns the logger of a *zyre.Node. It is not nil, and never blocks. Package zyre sets
// the function.
var Of func(node any) *slog.Logger
