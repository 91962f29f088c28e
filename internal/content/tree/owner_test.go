package tree

import "testing"

func TestOwnerOf(t *testing.T) {
	ann, bob := Sender{"ann", "A"}, Sender{"bob", "B"}
	annsKey, bobsKey := Sender{ID: "key of ann"}, Sender{ID: "key of bob"}
	for name, c := range map[string]struct {
		recorded, sender Sender
		facts            Facts
		want             Owner
	}{
		"no receipt":                 {Sender{}, ann, Facts{Force: true, Overwrite: true, HasLeft: true}, User},
		"same origin, another name":  {ann, Sender{"laptop", "A"}, Facts{}, Own},
		"same name, another origin":  {ann, Sender{"ann", "B"}, Facts{}, Other},
		"another origin that left":   {ann, bob, Facts{HasLeft: true}, Other},
		"another origin, force":      {ann, bob, Facts{Force: true}, Yielded},
		"another origin, overwrite":  {ann, bob, Facts{Overwrite: true}, Yielded},
		"another origin, command":    {ann, bob, Facts{HasCommand: true}, Yielded},
		"no origins, same name":      {Sender{ID: "c"}, Sender{ID: "c"}, Facts{}, Own},
		"no origins, connected":      {Sender{ID: "c"}, Sender{ID: "d"}, Facts{Overwrite: true, HasCommand: true}, Other},
		"no origins, left":           {Sender{ID: "c"}, Sender{ID: "d"}, Facts{HasLeft: true}, Yielded},
		"old receipt, same name":     {Sender{ID: "ann"}, ann, Facts{}, Own},
		"old receipt, connected":     {Sender{ID: "ann"}, bob, Facts{}, Other},
		"old receipt, force":         {Sender{ID: "ann"}, bob, Facts{Force: true}, Yielded},
		"lost its origin":            {ann, Sender{ID: "ann"}, Facts{}, Yielded},
		"no origin, owner connected": {ann, Sender{ID: "c"}, Facts{}, Other},
		"no origin, owner left":      {ann, Sender{ID: "c"}, Facts{HasLeft: true}, Yielded},

		"roster, same key":    {annsKey, annsKey, Facts{IsSecure: true, HasRoster: true}, Own},
		"roster, another key": {annsKey, bobsKey, Facts{IsSecure: true, HasRoster: true}, Other},
		"roster, same origin": {ann, Sender{"bob", "A"}, Facts{IsSecure: true, HasRoster: true}, Other},
		"roster, force":       {annsKey, bobsKey, Facts{IsSecure: true, HasRoster: true, Force: true}, Yielded},
		"roster, overwrite":   {annsKey, bobsKey, Facts{IsSecure: true, HasRoster: true, Overwrite: true}, Yielded},
		"roster, command":     {annsKey, bobsKey, Facts{IsSecure: true, HasRoster: true, HasCommand: true}, Yielded},
		"roster, removed":     {annsKey, bobsKey, Facts{IsSecure: true, HasRoster: true, HasLeft: true}, Yielded},
		"denied, force":       {annsKey, bobsKey, Facts{IsSecure: true, HasRoster: true, IsDenied: true, Force: true}, Other},
		"denied, same key":    {annsKey, annsKey, Facts{IsSecure: true, HasRoster: true, IsDenied: true}, Other},

		"passphrase, same key":    {annsKey, annsKey, Facts{IsSecure: true}, Own},
		"passphrase, another key": {annsKey, bobsKey, Facts{IsSecure: true, Force: true, Overwrite: true, HasCommand: true, HasLeft: true}, Other},
		"passphrase, lost":        {Sender{ID: "unknown"}, bobsKey, Facts{IsSecure: true, IsLost: true, Force: true}, Other},
		"lost, overwrite":         {Sender{ID: "unknown"}, bobsKey, Facts{IsSecure: true, IsLost: true, Overwrite: true}, Yielded},
	} {
		if got := OwnerOf(c.recorded, c.sender, c.facts); got != c.want {
			t.Errorf("%s: the owner is %d, want %d", name, got, c.want)
		}
	}
}

func TestMayReplace(t *testing.T) {
	// For an unmodified file, a modified one, and a modified one with overwrite.
	for o, want := range map[Owner][3]bool{User: {}, Other: {}, Own: {true, false, true}, Yielded: {true, false, true}} {
		if got := [3]bool{MayReplace(o, false, false), MayReplace(o, true, false), MayReplace(o, true, true)}; got != want {
			t.Errorf("owner %d: got %v, want %v", o, got, want)
		}
	}
}
