package chat

import "testing"

func TestAutostartIsOnOnlyForItsMesh(t *testing.T) {
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	state := t.TempDir()
	inCluster := func(name string) Autostart { return Autostart{State: state, Mesh: []string{"--cluster=" + name}} }
	must(t, inCluster("office").Set(true))
	if (Autostart{State: state, MeshNames: []string{"cluster"}}).IsOn() {
		t.Error("IsOn without a cluster = true")
	}
	for name, want := range map[string]bool{"office": true, "home": false, "off": false} {
		if got := inCluster(name).IsOn(); got != want {
			t.Errorf("IsOn in cluster %s = %t, want %t", name, got, want)
		}
	}
}
