package pathmtu

import "testing"

func TestLossSince(t *testing.T) {
	for name, tt := range map[string]struct {
		before, after sendCounters
		want          Loss
	}{
		"clean":           {after: sendCounters{sent: 100}, want: Loss{Sent: 100}},
		"lossy":           {after: sendCounters{sent: 100, retransmitted: 20, duplicates: 2}, want: Loss{Sent: 100, Lost: 17}},
		"dropped SYNs":    {before: sendCounters{retransmitted: 3}, after: sendCounters{sent: 100, retransmitted: 3}, want: Loss{Sent: 100}},
		"tail loss probe": {after: sendCounters{sent: 100, retransmitted: 5, duplicates: 5}, want: Loss{Sent: 100}},
		"late reports":    {after: sendCounters{sent: 100, retransmitted: 8, duplicates: 5}, want: Loss{Sent: 100}},
	} {
		if got := tt.after.lossSince(tt.before); got != tt.want {
			t.Errorf("%s: got %+v, want %+v", name, got, tt.want)
		}
	}
}
