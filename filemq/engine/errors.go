package engine

import "errors"

// ErrOverlap means that a file could belong to two subscriptions, which would make its inbox
// ambiguous.
var ErrOverlap = errors.New("filemq: subscriptions overlap")
