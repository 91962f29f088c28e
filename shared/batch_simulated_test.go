package shared

import (
	"math"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestABatchedKeeperWritesTheLatestValues(t *testing.T) {
	for _, interval := range []time.Duration{time.Minute, math.MaxInt64} {
		simulate(t, func(s *scene) {
			h := s.host("keeper", 0)
			keeper := check.Must(s.tryOpen(h, Options{File: fileOf(h), FlushInterval: interval}))
			sensor := s.open(s.host("sensor", 0))
			wantStored := func(value string, want bool) {
				t.Helper()
				if text := string(check.Must(os.ReadFile(fileOf(h)))); strings.Contains(text, value) != want {
					t.Errorf("%s is stored: want %v; the file contains %q", value, want, text)
				}
			}
			s.set(sensor, "load", "first")
			s.set(sensor, "load", "second")
			time.Sleep(59 * time.Second)
			s.want("load", "second", keeper)
			wantStored("second", false)
			time.Sleep(2 * time.Second)
			wantStored("second", interval == time.Minute)
			wantStored("first", false)

			s.set(keeper, "own", "third")
			wantStored("third", true)
			s.set(sensor, "load", "fourth")
			time.Sleep(time.Second)
			wantStored("fourth", false)
			s.must(keeper.Close(s.Context()))
			wantStored("fourth", true)
		})
	}
}
