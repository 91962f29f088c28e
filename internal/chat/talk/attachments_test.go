package talk

import (
	"context"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/service"
)

func TestFileRequestsAreValidated(t *testing.T) {
	f := newFixture(t)
	f.enter(bobID, "bob", version)
	f.must(f.host.Attach(t.Context(), FirstRoom, "a", strings.NewReader("content")))
	sum := f.want(FirstRoom, "")[0].File.SHA256
	for _, tt := range []struct {
		request fileRequest
		code    int
		body    string
	}{
		{fileRequest{SHA256: sum, Offset: 0}, 0, "content"},
		{fileRequest{SHA256: sum, Offset: 3}, 0, "tent"},
		{fileRequest{SHA256: sum, Offset: -1}, 400, ""},
		{fileRequest{SHA256: "../files/" + sum, Offset: 0}, 400, ""},
		{fileRequest{SHA256: miaID + tomID, Offset: 0}, 404, ""},
	} {
		body, err := f.serveFile(t.Context(), &service.Request{Caller: bobID, Body: model.Encode(tt.request)})
		if codeOf(err) != tt.code || string(body) != tt.body {
			t.Errorf("%+v: %q, %v", tt.request, body, err)
		}
	}
	if taken := f.take(Taken); len(taken) != 1 || taken[0].Who.Name != "bob" || f.IsSendingFile() {
		t.Errorf("events: %+v", taken)
	}
}

func TestTheHostIsNotifiedOnlyAboutItsOwnFiles(t *testing.T) {
	f := newFixture(t)
	mia := f.admit(miaID, "Mia")
	f.must(f.host.Attach(t.Context(), FirstRoom, "ann's", strings.NewReader("a")))
	f.must(mia.Attach(t.Context(), FirstRoom, "Mia's", strings.NewReader("b")))
	for _, m := range f.want(FirstRoom, "", "") {
		for _, seat := range []*Seat{f.host, mia} {
			_, err := fetch(t.Context(), seat, m, nil)
			f.must(err)
		}
	}
	if taken := f.take(Taken); len(taken) != 1 || taken[0].Who.Guest != miaID || taken[0].Message.File.Name != "ann's" {
		t.Errorf("events: %+v", taken)
	}
}

func TestARequestIsReportedAfterAnAutomaticDownload(t *testing.T) {
	f := newFixture(t)
	f.must(f.host.Attach(t.Context(), FirstRoom, "a", strings.NewReader("a")))
	f.mu.Lock()
	for _, asked := range []bool{false, false, true, true, false} {
		f.reportFetched(f.room(FirstRoom).Entries()[0], Who{}, fileRequest{Asked: asked})
	}
	f.mu.Unlock()
	check.Equal(t, "reports", len(f.take(Taken)), 2)
}

// AttachFor is like Attach, but whispers the offer to one person.
func (s *Seat) AttachFor(ctx context.Context, to Who, name string, content *strings.Reader) error {
	u, err := s.Stage(name, content.Size())
	if err != nil {
		return err
	}
	defer u.Discard()
	if _, err := u.Append(ctx, 0, content); err != nil {
		return err
	}
	return s.Send(ctx, Conversation{With: to}, u)
}
