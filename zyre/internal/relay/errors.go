package relay

import (
	"fmt"

	"github.com/zyremesh/go-zyre/gossip"
)

var errFrames = fmt.Errorf("%w: more than one frame", gossip.ErrMalformed)
