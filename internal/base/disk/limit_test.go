package disk

import (
	"io/fs"
	"testing"
)

func TestTheModeOfACopyUnderALimit(t *testing.T) {
	const team, other = 1, 2
	access := func(mode fs.FileMode, group int) Access { return Access{Mode: mode, Group: group} }
	usual, adopted := Limit{Allowed: 0o755}, Limit{Allowed: 0o700, IsAdopted: true}
	for _, c := range []struct {
		limit       Limit
		source, has Access
		want        fs.FileMode
	}{
		{usual, access(0o664, team), access(0o664, team), 0o644},
		{usual, access(0o660, other), access(0o660, team), 0o600},
		{Limit{Allowed: 0o750}, access(0o644, other), access(0, team), 0o640},
		{adopted, access(0o666, team), access(0o644, team), 0o644},
		{adopted, access(0o640, team), access(0o666, team), 0o640},
		{adopted, access(0o660, other), access(0o664, team), 0o660},
		{adopted, access(0o640, other), access(0o664, team), 0o600},
		{adopted, access(0o660, other), access(0o666, team), 0o600},
	} {
		if got := c.limit.Of(c.source, c.has).ModeFor(team); got != c.want {
			t.Errorf("%+v gives %o to a copy %+v of %+v, want %o", c.limit, got, c.has, c.source, c.want)
		}
	}
}
