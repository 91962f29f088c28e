package fileguard

import (
	"context"
	"errors"
	"io/fs"
	"testing"

	"github.com/zyremesh/go-zyre/filemq/engine"
)

// A slowPartial calls its Guard, and then a function that stands for the time that the flushes take.
type slowPartial func() error

func (meanwhile slowPartial) CommitWith(_ context.Context, is engine.Entry, terms Terms) (engine.Entry, error) {
	if err := terms.Guard(is.SHA256, false); err != nil {
		return engine.Entry{}, err
	}
	if err := meanwhile(); err != nil {
		return engine.Entry{}, err
	}
	return is, nil
}

func commitVersion(ctx context.Context, s *Receipts, version byte, meanwhile slowPartial) error {
	is := engine.Entry{Path: "file", SHA256: engine.SHA256{version}}
	_, err := Terms{Receipts: s}.Commit(ctx, meanwhile, is, Receipt{Sender: "ann"}, func(engine.SHA256, bool) (engine.SHA256, error) { return engine.SHA256{}, nil })
	return err
}

// A store accepts the next version of a file before the commit of the previous one has returned.
func TestACommitKeepsTheReceiptOfALaterVersion(t *testing.T) {
	for _, firstResult := range []error{nil, errors.New("disk failure")} {
		s, err := Open(t.TempDir(), ".senders", nil)
		if err != nil {
			t.Fatal(err)
		}
		err = commitVersion(t.Context(), s, 1, func() error {
			if err := commitVersion(t.Context(), s, 2, func() error { return nil }); err != nil {
				t.Errorf("second commit: %v", err)
			}
			return firstResult
		})
		if !errors.Is(err, firstResult) {
			t.Errorf("first commit: got %v, want %v", err, firstResult)
		}
		if r := s.Get("file"); !r.Covers(engine.SHA256{2}) {
			t.Errorf("after a first commit with the result %v, the receipt is %+v", firstResult, r)
		}
		if err := s.Close(); err != nil {
			t.Errorf("Close: %v", err)
		}
	}
}

// Another sender can delete the old version, and the receipt with it, while the new one waits for its group.
func TestACommitFailsUnlessItCanRestoreADeletedReceipt(t *testing.T) {
	s, err := Open(t.TempDir(), ".senders", nil)
	if err != nil {
		t.Fatal(err)
	}
	err = commitVersion(t.Context(), s, 1, func() error { return errors.Join(s.Put(Receipt{Name: "file"}), s.Close()) })
	if !errors.Is(err, fs.ErrClosed) {
		t.Errorf("a file without a receipt is confirmed: got %v", err)
	}
}
