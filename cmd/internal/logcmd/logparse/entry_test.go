package logparse

import (
	"fmt"
	"log/slog"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zrelog"
)

type attrs = map[string]any

const wholeLine = "the whole line"

var structuredLines = []struct {
	line  string
	level zrelog.Level
	text  string
	attrs attrs
}{
	{`{"level":"dpanic","ts":1.5,"msg":"zap"}`, zrelog.Error, "zap", attrs{"ts": 1.5}},
	{`{"level":"trace","ok":true,"message":"zerolog"}`, zrelog.Debug, "zerolog", attrs{"ok": true}},
	{`time="10:00" level=warning msg="log rus" a= b=""`, zrelog.Warning, "log rus", attrs{"time": "10:00", "a": "", "b": ""}},
	{`msg="=a" "user id"=7`, noLevel, "=a", attrs{"user_id": "7"}},
	{`msg=alone`, noLevel, "alone", nil},
	{`msg="a\/b" dir=C:\apps`, noLevel, "a/b", attrs{"dir": `C:\apps`}},
	{`level=warn bar=7`, zrelog.Warning, wholeLine, attrs{"bar": "7"}},
	{`level=50 msg=tank`, noLevel, "tank", attrs{"level": "50"}},
	{`{"level":10,"msg":"pino"}`, zrelog.Debug, "pino", nil},
	{`{"level":30,"msg":"pino"}`, zrelog.Info, "pino", nil},
	{`{"level":40,"msg":"pino"}`, zrelog.Warning, "pino", nil},
	{`{"level":50,"msg":"pino"}`, zrelog.Error, "pino", nil},
	{`{"level":60,"msg":"pino"}`, zrelog.Error, "pino", nil},
	{`{"level":61,"msg":"tank"}`, noLevel, "tank", attrs{"level": int64(61)}},
	{`{"severity":"warn","_id":"a"}`, zrelog.Warning, wholeLine, attrs{"_id": "a"}},
	{`{"level":3,"msg":"ERROR: a"}`, noLevel, "ERROR: a", attrs{"level": int64(3)}},
	{`{"msg":{"a":[1,null],"a":[]}}`, noLevel, wholeLine, attrs{"msg": attrs{"a": []any{int64(1), nil}, "a_2": []any{}}}},
	{`{"msg":"","a":9007199254740993,"b":18446744073709551615,"c":18446744073709551616,"d":1e999}`, noLevel, "",
		attrs{"a": int64(1<<53 + 1), "b": uint64(math.MaxUint64), "c": "18446744073709551616", "d": "1e999"}},
	{`level=info msg=a level=error msg=b k=1 k_2=2 k=3`, zrelog.Info, "a", attrs{"level": "error", "msg": "b", "k": "1", "k_2": "2", "k_3": "3"}},
	{`msg=a nodemember=b peermember=c`, noLevel, "a", attrs{"nodemember_2": "b", "peermember_2": "c"}},
	{`{"msg":"a","PRIORITY":"1"}`, noLevel, "a", attrs{"PRIORITY": "1"}},
	{`{"__CURSOR":"s=1","__REALTIME_TIMESTAMP":"1000001","_SYSTEMD_UNIT":"pump.service","SYSLOG_IDENTIFIER":"pump","_COMM":"sh",` +
		`"_HOSTNAME":"gw","_PID":"7","_UID":"0","SYSLOG_FACILITY":"3","PRIORITY":"4","MESSAGE":"ERROR: a","BAR":"7"}`, zrelog.Warning, "ERROR: a",
		attrs{"time": "1970-01-01T00:00:01.000001Z", "unit": "pump.service", "identifier": "pump", "host": "gw", "pid": "7", "BAR": "7"}},
	{`{"PRIORITY":3,"MESSAGE":[97,10,255,0],"A":["b",[99],null]}`, zrelog.Error, "a\n\uFFFD\uFFFD", attrs{"A": []any{"b", "c", nil}}},
	{`{"PRIORITY":["7","3"],"MESSAGE":["a",[98]]}`, zrelog.Debug, "a\nb", nil},
	{`{"PRIORITY":"2","MESSAGE":null}`, zrelog.Error, wholeLine, attrs{"MESSAGE": nil}},
	{`{"_TRANSPORT":"stdout","PRIORITY":"6","_PID":"7","MESSAGE":"level=error msg=a pid=8"}`, zrelog.Error, "a", attrs{"pid": "7", "pid_2": "8"}},
	{`{"_TRANSPORT":"stdout","PRIORITY":"5","MESSAGE":"ERROR: a"}`, zrelog.Info, "ERROR: a", nil},
	{`{"_TRANSPORT":"stdout","PRIORITY":"7","MESSAGE":"panic: a"}`, zrelog.Error, "panic: a", nil},
	{`{"_TRANSPORT":"syslog","PRIORITY":"6","MESSAGE":"ERROR: a"}`, zrelog.Info, "ERROR: a", nil},
	{`{"log":"{\"level\":40,\"msg\":\"a\"}\r\n","stream":"stdout","time":"t"}`, zrelog.Warning, "a", attrs{"stream": "stdout", "time": "t"}},
	{`{"_TRANSPORT":"stdout","PRIORITY":"6","MESSAGE":"ERROR: a","SITE":"b"}`, zrelog.Error, "ERROR: a", attrs{"SITE": "b"}},
	{`{"CONTAINER_ID_FULL":"web","PRIORITY":"6","MESSAGE":"level=error msg=a\n"}`, zrelog.Error, "a", attrs{"CONTAINER_ID_FULL": "web", "stream": "stdout"}},
	{`{"CONTAINER_ID_FULL":"c","PRIORITY":"3","MESSAGE":"a\r\n"}`, zrelog.Info, "a", attrs{"CONTAINER_ID_FULL": "c", "stream": "stderr"}},
	{`{"CONTAINER_ID_FULL":"c","PRIORITY":"4","MESSAGE":"ERROR: a"}`, zrelog.Warning, "ERROR: a", attrs{"CONTAINER_ID_FULL": "c"}},
	{`{"CONTAINER_ID_FULL":"c","PRIORITY":"3","MESSAGE":null}`, zrelog.Error, wholeLine, attrs{"CONTAINER_ID_FULL": "c", "MESSAGE": nil}},
	{`{"@l":"Fatal","@mt":"pump {N}","N":7}`, zrelog.Error, "pump {N}", attrs{"N": int64(7)}},
	{`{"EventId":0,"LogLevel":"Warning","Category":"a","Message":".NET"}`, zrelog.Warning, ".NET", attrs{"EventId": int64(0), "Category": "a"}},
	{`msg=loaded LogLevel=debug Category=a`, noLevel, "loaded", attrs{"LogLevel": "debug", "Category": "a"}},
	{`{"CONTAINER_NAME":"web","PRIORITY":"3","MESSAGE":"cannot restart"}`, zrelog.Error, "cannot restart", attrs{"CONTAINER_NAME": "web"}},
	{`{"log":"a","stream":"video"}`, noLevel, wholeLine, attrs{"log": "a", "stream": "video"}},
	{`{"stream":"stdout"}`, noLevel, wholeLine, attrs{"stream": "stdout"}},
	{`{"log":"a","stream":"stdout","msg":"b"}`, noLevel, "b", attrs{"log": "a", "stream": "stdout"}},
	{`{"log":"a","stream":"stdout","level":"warn"}`, zrelog.Warning, wholeLine, attrs{"log": "a", "stream": "stdout"}},
	{`level=info msg="panic: button pressed"`, zrelog.Info, "panic: button pressed", nil},
	{`level=info msg="  at A.b(A.java:1)"`, zrelog.Warning, "  at A.b(A.java:1)", nil},
	{`level=debug msg="a\n\tat A.b(A.java:1)"`, zrelog.Warning, "a\n\tat A.b(A.java:1)", nil},
	{`{"level":30,"msg":"a","err":[{"stack":"b\n at c.js:1:2"}]}`, zrelog.Warning, "a", attrs{"err": []any{attrs{"stack": "b\n at c.js:1:2"}}}},
	{`{"s":"E","c":"NETWORK","ctx":"conn7","msg":"MongoDB"}`, zrelog.Error, "MongoDB", attrs{"c": "NETWORK", "ctx": "conn7"}},
	{`s=D2 c=a ctx=b msg=MongoDB`, zrelog.Debug, "MongoDB", attrs{"c": "a", "ctx": "b"}},
	{`s=East c=a ctx=b msg=c`, noLevel, "c", attrs{"s": "East", "c": "a", "ctx": "b"}},
	{`s=E c=a ctx=b level=info msg=c`, zrelog.Info, "c", attrs{"s": "E", "c": "a", "ctx": "b"}},
	{`s=E c=a msg=b`, noLevel, "b", attrs{"s": "E", "c": "a"}},
	{`s=E ctx=a msg=b`, noLevel, "b", attrs{"s": "E", "ctx": "a"}},
	{`{"error_severity":"FATAL","message":"PostgreSQL"}`, zrelog.Error, "PostgreSQL", nil},
	{`{"error_severity":"LOG","message":"PostgreSQL"}`, zrelog.Info, "PostgreSQL", nil},
	{`<3>msg=a prefix=b`, zrelog.Error, "a", attrs{"prefix": "b", "prefix_2": "<3>"}},
	{`2026-03-01T10:00:00Z app.ERROR: {"msg":"a"}`, zrelog.Error, "a", attrs{"prefix": "2026-03-01T10:00:00Z app.ERROR:"}},
	{`<3>level=info msg=a`, zrelog.Info, "a", attrs{"prefix": "<3>"}},
	{"2026-03-01T10:00:00Z\tERROR\tlogin code=7 msg=a", zrelog.Error, wholeLine, nil},
	{`2026-03-01T10:00:00Z|WARN|retry a=1 b=2`, zrelog.Warning, wholeLine, nil},
	{`web-1  | a=1 b=2`, noLevel, wholeLine, attrs{"prefix": "web-1  |", "a": "1", "b": "2"}},
	{`{"PRIORITY":null,"MESSAGE":"a"}`, noLevel, "a", attrs{"PRIORITY": nil}},
}

func TestStructuredLines(t *testing.T) {
	for _, c := range structuredLines {
		if c.text == wholeLine {
			c.text = c.line
		}
		check.Equal(t, c.line, parseAll(c.line), []Record{{Level: c.level, Text: c.text, Attrs: c.attrs}})
	}
}

func TestTheOutputOfSlog(t *testing.T) {
	const text = "a \"b\"\n\x1b[0m\a \\x41 é=<"
	var out strings.Builder
	for _, handler := range []slog.Handler{slog.NewTextHandler(&out, nil), slog.NewJSONHandler(&out, nil)} {
		for level, want := range map[slog.Level]zrelog.Level{-8: zrelog.Debug, 0: zrelog.Info, 3: zrelog.Info, 6: zrelog.Warning, 12: zrelog.Error} {
			out.Reset()
			r := slog.NewRecord(time.Time{}, level, text, 0)
			r.Add("err", text)
			check.NoError(t, handler.Handle(t.Context(), r))
			line := strings.TrimSpace(out.String())
			check.Equal(t, line, parseAll(line), []Record{{Level: want, Text: text, Attrs: attrs{"err": text}}})
		}
	}
}

func TestALineBeyondTheLimitsOnAttributesIsPlainText(t *testing.T) {
	for name, fieldsOf := range map[string]func(excess int) string{
		"values": func(n int) string { return strings.Repeat(`"a":1,`, zrelog.MaxValues+n) },
		"key":    func(n int) string { return fmt.Sprintf("%q:1,", strings.Repeat("k", zrelog.MaxKey+n)) },
		"bytes":  func(n int) string { return fmt.Sprintf(`"a":%q,`, strings.Repeat("v", zrelog.MaxText-10+n)) },
		"depth": func(n int) string {
			return `"a":` + strings.Repeat("[", zrelog.MaxDepth-1+n) + strings.Repeat("]", zrelog.MaxDepth-1+n) + ","
		},
	} {
		const end = `"level":"warn","msg":"fits"}`
		check.Equal(t, name, parseAll("{" + fieldsOf(0) + end)[0].Text, "fits")
		line := "{" + fieldsOf(1) + end
		text := ""
		for _, r := range parseAll(line) {
			check.Equal(t, name, r, Record{Level: zrelog.Warning, Text: r.Text})
			text += r.Text
		}
		check.Equal(t, name, text, line)
	}
}
