package member

import (
	"errors"
	"strings"

	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
)

func (s *script) disk(verb string, l *enginetest.Line) bool {
	switch verb {
	case "file": // ENTRY...
		var f File
		for entry := range strings.FieldsSeq(l.Rest()) {
			f.Messages = append(f.Messages, s.message(enginetest.ID("SELF"), entry))
		}
		s.m.Load(s.now, f)
		s.flushes = true
	case "batched-file": // TIME
		s.m.Load(s.now, File{BatchTime: l.Duration()})
		s.flushes = true
	case "flushes": // at-once or by-script
		s.flushes = l.Word() == "at-once"
	case "await": // written or flushed
		s.m.AwaitFile(l.Word() == "flushed")
	case "written": // ERROR
		err := errorOf(l.Rest())
		if err == nil && s.write.Whole {
			s.size = 0
		}
		for _, e := range s.write.Entries {
			if err == nil {
				s.size += int64(len(e.Message()))
			}
		}
		s.m.Written(s.now, s.size, err)
	case "flushed": // ERROR
		s.m.Flushed(s.now, false, errorOf(l.Rest()))
	case "overwritten":
		s.m.Written(s.now, s.size, ErrOverwritten)
	case "moved":
		s.m.Flushed(s.now, true, nil)
	default:
		return false
	}
	return true
}

func errorOf(text string) error {
	if text == "" {
		return nil
	}
	return errors.New(text)
}
