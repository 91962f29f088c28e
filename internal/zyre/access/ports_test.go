package access

import "testing"

func TestCanMatchPort(t *testing.T) {
	for object, want := range map[string]bool{
		"port:1": true, "port:80": true, "port:65535": true, "port:*": true, "port:80*": true, "port:{name}": true,
		"port:": false, "port:0": false, "port:080": false, "port:65536": false, "port:http": false, "port:80-90": false,
	} {
		if got := CanMatchPort(object); got != want {
			t.Errorf("CanMatchPort(%q) = %t, want %t", object, got, want)
		}
	}
}
