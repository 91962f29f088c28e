package ui

import "testing"

func TestRecentMapForgetsOnlyOldKeys(t *testing.T) {
	var m recentMap[int, int]
	for i := range 2*maxRecent + 1 {
		m.put(i, i)
	}
	if _, ok := m.get(maxRecent - 1); ok {
		t.Error("an old key is still stored")
	}
	for _, key := range []int{maxRecent, 2 * maxRecent} {
		if got, _ := m.get(key); got != key {
			t.Errorf("key %d has the value %d", key, got)
		}
	}
}
