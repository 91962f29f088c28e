package naming

import "testing"

func TestIsUpkeep(t *testing.T) {
	for frame, want := range map[string]bool{
		"ZSV1 CALL upkeep-1 map/a.sync\n\n":                     true,
		"ZSV1 STOP upkeep-1\n\n":                                true,
		"ZSV1 CALL zsv-pieces-upkeep-1 sync.$ping\n\n":          true,
		"ZSV1 PART upkeep-1\n\nZKV1 STATE complete\n\n":         true,
		"ZSV1 PART upkeep-1\n\nZKV1 WITHHELD x\n\n":             true,
		"ZSV1 SOME 1 1 0 2200\n\nZSV1 CALL upkeep-1 map/a.sync": true,
		"ZSV1 MARK 1\n\n":                                       true,

		"ZSV1 CALL 1 map/a.put\n\n":                  false,
		"ZSV1 CALL zsv-pieces-1 sync.$ping\n\n":      false,
		"ZSV1 PART upkeep-1\n\nZKV1 SET key\n\n":     false,
		"ZSV1 PART 1\n\nZKV1 STATE complete\n\n":     false,
		"ZSV1 SOME 1 1 0 2200\n\nZSV1 CALL 1 job":    false,
		"ZSV1 SOME 1 1 2048 4096\n\nZSV1 MARK 1\n\n": false,
		"ZSV1 SOME 1":        false,
		"ZKV1 SET aupkeep-1": false,
		"ZSV1":               false,
	} {
		if IsUpkeep([]byte(frame)) != want {
			t.Errorf("%q: want %v", frame, want)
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
