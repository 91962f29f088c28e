package naming

import "testing"

func TestIsUpkeepID(t *testing.T) {
	for id, want := range map[string]bool{"upkeep-1": true, "zsv-pieces-upkeep-1": true, "1": false, "zsv-pieces-1": false, "aupkeep-1": false} {
		if IsUpkeepID(id) != want {
			t.Errorf("%q: want %v", id, want)
		}
	}
}

func TestIsUpkeepCall(t *testing.T) {
	for call, want := range map[[2]string]bool{
		{"map/a.sync", "digests"}: true, {"map/a.$ping"}: true, {"map/a.put"}: true,
		{"map/a.put", "entry"}: false, {"map/a.write"}: false, {"orders.sync"}: false,
	} {
		if IsUpkeepCall(call[0], []byte(call[1])) != want {
			t.Errorf("%q: want %v", call, want)
		}
	}
}
