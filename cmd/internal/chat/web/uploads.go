package web

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

const (
	// maxAnnouncement limits the list of a transfer's files, in bytes.
	maxAnnouncement = 2 << 20
	// volumeUnits is how many tokens of volumeRate the largest allowed upload costs.
	volumeUnits = 1 << 20
	// minVolumeBase keeps a small --max-upload from also slowing down many small files. It is in bytes.
	minVolumeBase = 256 << 20
)

var errManyFiles = retryLater("you have sent too many files, so this upload is delayed")

// A transferView tells a page where to continue.
type transferView struct {
	Offsets []int64 `json:"offsets,omitempty"` // bytes received so far, for each file
	Sent    bool    `json:"sent,omitempty"`
}

// serveStart announces the files of a transfer, and answers like serveOffsets. A page repeats it to resume.
func (s *Server) serveStart(w http.ResponseWriter, r *http.Request, g *guest) error {
	key := r.PathValue("key")
	if !g.queries.Allow() || !g.announcing.take() {
		return errManyFiles
	}
	defer g.announcing.release()
	var form struct {
		Files []fileSpec `json:"files"`
	}
	err := json.NewDecoder(io.LimitReader(bodyOf(w, r), maxAnnouncement)).Decode(&form)
	switch {
	case errors.Is(err, errInterrupted):
		return err
	case err != nil || len(form.Files) == 0 || len(key) > maxKeySize:
		return errUnreadable
	}
	view, err := g.progress(key, func(t *transfer) error { return t.check(form.Files) })
	if errors.Is(err, errNoTransfer) {
		if err := g.admit(form.Files); err != nil {
			return err
		}
		err = g.transfers.start(g.seat, key, form.Files)
		view.Offsets = make([]int64, len(form.Files))
	}
	if err != nil {
		return err
	}
	writeJSON(w, view)
	return nil
}

// serveOffsets returns how much of each file of a transfer has arrived.
func (s *Server) serveOffsets(w http.ResponseWriter, r *http.Request, g *guest) error {
	if !g.queries.Allow() {
		return errManyFiles
	}
	view, err := g.progress(r.PathValue("key"), func(*transfer) error { return nil })
	if err != nil {
		return err
	}
	writeJSON(w, view)
	return nil
}

// progress returns the state of a transfer that passes a check.
func (g *guest) progress(key string, check func(*transfer) error) (view transferView, err error) {
	g.mu.Lock()
	view.Sent = slices.Contains(g.sent, key)
	isSending := g.sending[key]
	g.mu.Unlock()
	switch {
	case view.Sent:
		return view, nil
	case isSending: // its files are no longer staged, but must not be uploaded again
		return view, retryLater("the files are still being sent")
	}
	err = g.transfers.use(g.seat, key, func(t *transfer) error {
		for _, u := range t.uploads {
			view.Offsets = append(view.Offsets, u.Offset())
		}
		return check(t)
	})
	return view, err
}

// admit applies the rate limits to new files. The store checks their sizes.
func (g *guest) admit(specs []fileSpec) error {
	if len(specs) > talk.MaxBatch {
		return refusal{http.StatusRequestEntityTooLarge, fmt.Sprintf("you can send up to %d files at a time", talk.MaxBatch)}
	}
	if g.isHost() {
		return nil
	}
	if !g.hasVolume() || !g.uploads.Allow() || !g.files.AllowN(time.Now(), len(specs)) {
		return errManyFiles
	}
	return nil
}

// isHost reports whether the seat is the host's, to which the quotas for guests do not apply.
func (g *guest) isHost() bool { return g.seat.Self().Guest == "" }

func (g *guest) hasVolume() bool { return g.isHost() || g.volume.Tokens() >= 1 }

// serveAppend adds the body of a request to a file of a transfer.
func (s *Server) serveAppend(w http.ResponseWriter, r *http.Request, g *guest) error {
	return g.transfers.use(g.seat, r.PathValue("key"), func(t *transfer) error {
		index, indexErr := strconv.Atoi(r.PathValue("index"))
		offset, offsetErr := strconv.ParseInt(r.URL.Query().Get("offset"), 10, 64)
		switch {
		case indexErr != nil || offsetErr != nil || index < 0 || index >= len(t.uploads) || offset < 0:
			return errUnreadable
		case r.ContentLength > t.uploads[index].Size()-offset:
			return refusal{http.StatusRequestEntityTooLarge, "the file is larger than announced: start the upload again"}
		case !g.hasVolume():
			return errManyFiles
		}
		ctx, interrupt := context.WithCancel(r.Context())
		defer interrupt()
		g.transfers.takeOver(t, index, interrupt)
		stop := context.AfterFunc(ctx, func() {
			_ = http.NewResponseController(w).SetReadDeadline(time.Now()) // fails only if the connection is closed
		})
		defer stop()
		return s.receive(ctx, g, t.uploads[index], offset, bodyOf(w, r))
	})
}

// receive appends to an upload, and charges the guest for the bytes that arrive. Charging afterwards makes
// a canceled or resumed upload cost only what it has transferred.
func (s *Server) receive(ctx context.Context, g *guest, u *talk.Upload, offset int64, body io.Reader) error {
	reached, err := u.Append(ctx, offset, body)
	if errors.Is(err, talk.ErrOffset) {
		return refusal{http.StatusConflict, fmt.Sprintf("the upload must resume at offset %d", reached)}
	}
	unit := max(s.chat.Limits().Upload, minVolumeBase) / volumeUnits
	if cost := reached/unit - offset/unit; cost > 0 {
		g.volume.ReserveN(time.Now(), int(min(cost, volumeUnits)))
	}
	if err != nil && ctx.Err() != nil {
		return errInterrupted
	}
	return err
}

// serveCancel discards a transfer.
func (s *Server) serveCancel(_ http.ResponseWriter, r *http.Request, g *guest) error {
	g.transfers.remove(r.PathValue("key"))
	return nil
}

// serveSend sends the files of a complete transfer to a conversation. Unless the request allows it, it sends
// nothing if a photo may still have its location.
func (s *Server) serveSend(w http.ResponseWriter, r *http.Request, g *guest) error {
	key := r.PathValue("key")
	query := r.URL.Query()
	policy := locationPolicy(query.Get("location"))
	var view sentView
	err := g.once(key, func() error {
		if !g.messages.Allow() {
			return errManyFiles
		}
		return g.transfers.use(g.seat, key, func(t *transfer) (err error) {
			if slices.ContainsFunc(t.uploads, func(u *talk.Upload) bool { return u.Offset() < u.Size() }) {
				return refusal{http.StatusConflict, "the upload is incomplete"}
			}
			if view, err = t.removeLocations(s.ctx, policy); err != nil {
				return err
			}
			if len(view.Located) > 0 && policy != tryRemoving {
				return errLocationRemains
			}
			return g.send(s.ctx, conversation(query.Get("conversation")), t.uploads...)
		})
	})
	if err != nil && !errors.Is(err, errLocationRemains) {
		return err
	}
	view.Sent = err == nil
	if view.Sent {
		g.transfers.remove(key)
	}
	writeJSON(w, view)
	return nil
}

// serveUpload sends the body of one request to a conversation. The header Zyre-Location reports a photo
// whose location may remain.
func (s *Server) serveUpload(w http.ResponseWriter, r *http.Request, g *guest) error {
	if r.ContentLength < 0 {
		return refusal{http.StatusLengthRequired, "the upload request has no Content-Length"}
	}
	query := r.URL.Query()
	specs := []fileSpec{{Name: baseName(query.Get("name")), Size: r.ContentLength}}
	if limit := g.seat.MaxUpload(); r.ContentLength > limit {
		return fmt.Errorf("%w: you can send files of up to %.6g MiB", talk.ErrTooLarge, float64(limit)/(1<<20))
	}
	return g.once(query.Get("key"), func() error {
		if err := g.admit(specs); err != nil {
			return err
		}
		t, err := stage(g.seat, specs)
		if err != nil {
			return err
		}
		defer t.discard()
		if err := s.receive(r.Context(), g, t.uploads[0], 0, bodyOf(w, r)); err != nil {
			return err
		}
		view, err := t.removeLocations(s.ctx, locationPolicy(query.Get("location")))
		if err != nil {
			return err
		}
		if len(view.Located) > 0 {
			w.Header().Set("Zyre-Location", "may-remain")
		}
		return g.send(s.ctx, conversation(query.Get("conversation")), t.uploads...)
	})
}

func bodyOf(w http.ResponseWriter, r *http.Request) io.Reader {
	return idleTimeoutReader{body: r.Body, control: http.NewResponseController(w)}
}
