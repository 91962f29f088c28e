package engine

import (
	"fmt"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq/internal/wire"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestAServerWarnsOfATimeThatAClientIgnores(t *testing.T) {
	for year, isUnusual := range map[int]bool{1965: true, 1970: false, 2261: false, 2300: true} {
		e := Entry{Path: "/file", SHA256: SHA256{1}, ModTime: time.Date(year, 6, 1, 0, 0, 0, 0, time.UTC)}
		headers := headersOf(&e)
		check.Equal(t, "the announced time", announced(&headers).ModTime.Unix(), e.ModTime.Unix())

		for _, options := range [][]string{nil, {optionCredit}, {optionCredit, optionTimes}} {
			m := wire.Msg{Kind: wire.ICANHAZ, Path: "/"}
			m.Options.Add(optionResync, "1")
			for _, option := range options {
				m.Options.Add(option, "1000")
			}
			s, fx := NewServer(ServerConfig{}), new(Effects)
			s.Step(0, &Changed{Entries: []Entry{e}}, fx)
			s.Step(0, &Accepted{Link: 1}, fx)
			s.Step(0, &Read{Link: 1, Msgs: []wire.Msg{{Kind: wire.OHAI, Protocol: wire.Protocol, Version: wire.Version}, m}}, fx)
			isWarned := len(fx.Notes) > 0 && fx.Notes[0].IsWarning
			check.Equal(t, fmt.Sprint("a warning for ", year, options), isWarned, isUnusual && len(options) == 1)
		}
	}
}
