package web

import (
	"context"
	"errors"
	"os"

	"github.com/zyremesh/go-zyre/internal/app/chat/photo"
	"github.com/zyremesh/go-zyre/internal/app/chat/talk"
	"github.com/zyremesh/go-zyre/internal/text/safetext"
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

func removeLocations(ctx context.Context, uploads []*talk.Upload, policy locationPolicy) (view sentView, err error) {
	if policy == keepLocation {
		return view, nil
	}
	for _, u := range uploads {
		err := u.Edit(ctx, func(f *os.File) (bool, error) {
			result, err := photo.RemoveLocation(f, u.Size(), u.Path())
			if result == photo.LocationMayRemain {
				view.Located = append(view.Located, safetext.Line(u.Path()))
			}
			return result != photo.NoLocation, err
		})
		if err != nil {
			return view, err
		}
	}
	return view, nil
}
