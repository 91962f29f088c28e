package logparse

import (
	"log/slog"
	"strconv"
	"strings"

	"github.com/zyremesh/go-zyre/zrelog"
)

// noLevel is the level of a line that states none.
const noLevel zrelog.Level = 0

func moreSevere(a, b zrelog.Level) zrelog.Level {
	if a == noLevel || b == noLevel {
		return max(a, b)
	}
	return min(a, b)
}

// namedLevel returns the level that a word stands for, in any case.
func namedLevel(word string) zrelog.Level {
	if word == "" || len(word) > len("information") || !isLetter(word[0]) {
		return noLevel
	}
	switch strings.ToLower(word) {
	case "error", "erro", "eror", "err", "severe", "fatal", "fata", "ftl", "panic", "dpanic", "pani", "pnc",
		"critical", "crit", "alert", "emergency", "emerg":
		return zrelog.Error
	case "warning", "warn", "wrn":
		return zrelog.Warning
	case "info", "inf", "information", "notice":
		return zrelog.Info
	case "debug", "debu", "dbug", "dbg", "trace", "trac", "trce", "trc", "verbose", "vrb", "fine", "finer", "finest":
		return zrelog.Debug
	}
	return offsetLevel(word)
}

// offsetLevel parses slog's notation for the levels between the named ones, such as WARN+2.
func offsetLevel(word string) zrelog.Level {
	var level slog.Level
	if !hasAnyPrefix(word, "DEBUG", "INFO", "WARN", "ERROR") || level.UnmarshalText([]byte(word)) != nil {
		return noLevel
	}
	name, _, _ := strings.Cut(max(level, slog.LevelDebug).String(), "+")
	return namedLevel(name)
}

// pinoLevel converts pino's levels, which range from 10 for trace to 60 for fatal.
func pinoLevel(n int64) zrelog.Level {
	if n < 10 || n > 60 {
		return noLevel
	}
	return [...]zrelog.Level{zrelog.Debug, zrelog.Debug, zrelog.Info, zrelog.Warning, zrelog.Error, zrelog.Error}[n/10-1]
}

// syslogLevel converts a decimal syslog priority, which is 8 times the facility plus the severity.
func syslogLevel(priority string) zrelog.Level {
	const maxPriority = 191
	n, err := strconv.ParseUint(priority, 10, 8)
	if err != nil || n > maxPriority {
		return noLevel
	}
	bySeverity := [...]zrelog.Level{
		zrelog.Error, zrelog.Error, zrelog.Error, zrelog.Error, zrelog.Warning, zrelog.Info, zrelog.Info, zrelog.Debug,
	}
	return bySeverity[n%8]
}

// isUpper reports whether word has letters, and all of them are capitals.
func isUpper(word string) bool {
	return word == strings.ToUpper(word) && word != strings.ToLower(word)
}
