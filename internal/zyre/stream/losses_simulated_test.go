package stream

import (
	"errors"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"
)

func TestOnlyRecentLossesAreReportedAtTheEnd(t *testing.T) {
	for age, want := range map[time.Duration]error{0: errUnconfirmed, lingerTimeout: errUnconfirmed, lingerTimeout + 1: nil} {
		synctest.Test(t, func(t *testing.T) {
			h := NewHost(Config{Log: slog.New(slog.DiscardHandler), ErrUnconfirmed: errUnconfirmed})
			h.recordLoss(&slot{peer: Peer{Name: "bob"}, port: 80})
			time.Sleep(age)
			h.Stop()
			time.Sleep(time.Hour) // the age at Stop counts
			if err := h.Unconfirmed(); !errors.Is(err, want) {
				t.Errorf("a loss %v before Stop gives %v, want %v", age, err, want)
			}
		})
	}
}
