package talk

import (
	"context"
	"errors"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/attachments"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyretest"
)

func fetch(ctx context.Context, s *Seat, m Message, progress func(int64)) (string, error) {
	file, err := s.Fetch(ctx, m.ID, progress)
	if err != nil {
		return "", err
	}
	defer file.Close()
	content, err := io.ReadAll(file)
	return string(content), err
}

func (d *desk) wantFile(m Message, want string) {
	d.t.Helper()
	if got, err := fetch(d.t.Context(), d.seat(), m, nil); err != nil || got != want {
		d.t.Fatalf("%s gets %.20q, %v; want %.20q", d, got, err, want)
	}
}

func TestAttachmentsComeFromAnyChatThatHasThem(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann", skipsSmallFiles)
		bob := addDesk(t, lan, "bob", skipsSmallFiles)
		for _, content := range []string{"draft", "", "final"} {
			ann.must(ann.seat().Attach(t.Context(), FirstRoom, "plan.txt", strings.NewReader(content)))
		}
		ann.restart()
		files := bob.seat().Messages(FirstRoom, -1)
		bob.wantFile(files[0], "draft")
		bob.wantFile(files[1], "")
		time.Sleep(time.Second)
		check.Equal(t, "downloads", strings.Join(ann.shown(Taken), ","), "asked,asked")
		ann.Stop()
		carol := addDesk(t, lan, "carol", skipsSmallFiles)
		carol.wantFile(files[0], "draft")
		if _, err := fetch(t.Context(), carol.seat(), files[2], nil); !errors.Is(err, ErrUnavailable) {
			t.Errorf("got %v", err)
		}
	})
}

func TestAnAttachmentIsResumedAndChecked(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob")
		guest := bob.admit("Mia")
		content := strings.Repeat("0123456789abcdef", 8*filePiece/16)
		lan.SetLink(ann.Host, bob.Host, zyretest.Link{Rate: 4000})
		to, _ := ann.seat().Find("bob")
		ann.must(ann.seat().AttachFor(t.Context(), to[0].Who, "photo", strings.NewReader(content)))
		time.Sleep(time.Second)
		m := bob.seat().Messages(Whispers, 1)[0]
		if _, err := fetch(t.Context(), guest, m, nil); err == nil {
			t.Error("a guest gets the file of the host")
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if _, err := fetch(ctx, bob.seat(), m, nil); !errors.Is(err, context.DeadlineExceeded) {
			t.Fatalf("got %v", err)
		}
		var steps []int64
		got, err := fetch(t.Context(), bob.seat(), m, func(have int64) { steps = append(steps, have) })
		if err != nil || got != content || steps[0] < filePiece {
			t.Fatalf("%d bytes, %v, progress %v", len(got), err, steps)
		}

		lan.Heal()
		for _, d := range []*desk{ann, bob} {
			d.must(os.WriteFile(d.current().files.Path(m.File.SHA256), []byte("something else"), 0o600))
		}
		if _, err := fetch(t.Context(), bob.seat(), m, nil); !errors.Is(err, attachments.ErrWrongContent) {
			t.Errorf("got %v", err)
		}
	})
}

func TestAFetchFallsBackWhenTheSenderHasLostTheFile(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob")
		carol := addDesk(t, lan, "carol")
		ann.must(ann.seat().Attach(t.Context(), FirstRoom, "plan.txt", strings.NewReader("draft")))
		time.Sleep(time.Second)
		m := bob.want(FirstRoom, "")[0]
		bob.wantFile(m, "draft")
		ann.must(os.Remove(ann.current().files.Path(m.File.SHA256)))
		carol.wantFile(m, "draft")
		for _, d := range []*desk{bob, carol} {
			d.must(os.Remove(d.current().files.Path(m.File.SHA256)))
		}
		if _, err := fetch(t.Context(), carol.seat(), m, nil); !errors.Is(err, ErrUnavailable) || !strings.Contains(err.Error(), "ask ann") {
			t.Errorf("got %v", err)
		}
	})
}
