package web

import (
	"context"
	"errors"
	"os"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/chat/photo"
)

// A locationPolicy specifies what happens to the location data in uploads. With any value other
// than those below, it must be removed before they are sent.
type locationPolicy string

const (
	keepLocation locationPolicy = "keep"
	tryRemoving  locationPolicy = "try" // send them even if it may remain
)

// errLocationRemains holds back a transfer until the user has decided.
var errLocationRemains = errors.New("the location could not be removed")

// A sentView is the answer to a request to send a transfer.
type sentView struct {
	Sent    bool     `json:"sent"`
	Located []string `json:"located,omitempty"` // the files that may still have their location
}

// removeLocations cleans the files that no earlier call has cleaned. Calls must not be concurrent.
func (t *transfer) removeLocations(ctx context.Context, policy locationPolicy) (sentView, error) {
	if policy == keepLocation {
		return sentView{}, nil
	}
	for _, u := range t.uploads[t.cleaned:] {
		var result photo.Location
		err := u.Edit(ctx, func(f *os.File) (changed bool, err error) {
			result, err = photo.RemoveLocation(f, u.Size(), u.Path())
			return result != photo.NoLocation, err
		})
		if err != nil {
			return sentView{}, err
		}
		t.cleaned++
		if result == photo.LocationMayRemain {
			t.located = append(t.located, usertext.Line(u.Path()))
		}
	}
	return sentView{Located: t.located}, nil
}
