package defaultlog

import (
	"log"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// setDefault makes slog.Default write records of a level and above, without their time, to the result.
func setDefault(t *testing.T, level slog.Level) *strings.Builder {
	before, flags, writer := slog.Default(), log.Flags(), log.Writer()
	t.Cleanup(func() {
		slog.SetDefault(before)
		log.SetFlags(flags) // slog.SetDefault changes package log too
		log.SetOutput(writer)
	})
	withoutTime := func(_ []string, a slog.Attr) slog.Attr {
		if a.Key == slog.TimeKey {
			return slog.Attr{}
		}
		return a
	}
	var text strings.Builder
	slog.SetDefault(slog.New(slog.NewTextHandler(&text, &slog.HandlerOptions{Level: level, ReplaceAttr: withoutTime})))
	return &text
}

func TestAConfiguredLoggerIsKept(t *testing.T) {
	own := slog.New(slog.DiscardHandler)
	check.Equal(t, "the logger", Or(own), own)
}

func TestOnlyWarningsAndErrorsReachTheCurrentDefault(t *testing.T) {
	logger := Or(nil).With("node", "ann").WithGroup("call")
	first := setDefault(t, slog.LevelDebug)
	logger.Info("routine")
	logger.Warn("odd", "try", 2)
	second := setDefault(t, slog.LevelError)
	logger.Warn("odd")
	logger.Error("broken")
	check.Equal(t, "the first log", first.String(), `level=WARN msg="zyre: odd" node=ann call.try=2`+"\n")
	check.Equal(t, "the second log", second.String(), `level=ERROR msg="zyre: broken" node=ann`+"\n")
}

func TestEachMessageIsRateLimited(t *testing.T) {
	text := setDefault(t, slog.LevelWarn)
	synctest.Test(t, func(t *testing.T) {
		logger := Or(nil)
		for peer := range 1000 {
			logger.With("peer", peer).Warn("refused")
		}
		logger.Warn("another")
		check.Equal(t, "lines of the flood", strings.Count(text.String(), "refused"), burst)
		check.Equal(t, "other lines", strings.Count(text.String(), "another"), 1)

		<-time.After(time.Minute)
		text.Reset()
		logger.Warn("refused")
		check.Equal(t, "the next line", text.String(), `level=WARN msg="zyre: refused" lines_suppressed=990`+"\n")
	})
}
