package web

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/zyre/diagnosis"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestFindingsInPlainWords(t *testing.T) {
	now := time.Now()
	peer := zyre.ID{1}
	problem := func(code string) []zyre.Finding {
		return []zyre.Finding{{Severity: zyre.Problem, Code: code, Peer: peer}}
	}
	trouble := func(kind diagnosis.Mismatch, age time.Duration) []zyre.Trouble {
		return []zyre.Trouble{{Peer: peer, Text: string(kind), Last: now.Add(-age)}}
	}
	silent := []zyre.PeerReport{{ID: peer, Heard: []zyre.HeardReport{{Last: now.Add(-time.Minute)}}}}
	for name, c := range map[string]struct {
		report zyre.Report
		want   explanation
	}{
		"passphrase":       {zyre.Report{Findings: problem("not-authorized"), Troubles: trouble(diagnosis.OtherPassphrase, time.Hour)}, otherPassphrase},
		"roster":           {zyre.Report{Findings: problem("not-authorized")}, otherKeys},
		"encrypted":        {zyre.Report{Findings: problem("secure-beacon"), Troubles: trouble(diagnosis.OnlyPeerSecure, 0)}, encryptedNearby},
		"encrypted, gone":  {zyre.Report{Findings: problem("secure-beacon"), Troubles: trouble(diagnosis.OnlyPeerSecure, time.Minute)}, explanation{}},
		"refused, gone":    {zyre.Report{Findings: problem(diagnosis.Refused), Peers: silent}, explanation{}},
		"macOS":            {zyre.Report{Findings: problem(diagnosis.LocalNetwork)}, noPermission},
		"other problem":    {zyre.Report{Findings: problem("cannot-listen")}, otherProblem},
		"other warning":    {zyre.Report{Findings: []zyre.Finding{{Severity: zyre.Warning, Code: "duplicate-name"}}}, explanation{}},
		"bypassed":         {zyre.Report{Findings: []zyre.Finding{{Severity: zyre.Remark, Code: diagnosis.Blocked}}}, explanation{}},
		"the cause, alone": {zyre.Report{Findings: append(problem("own-beacons-unheard"), problem("nobody-heard")...)}, ownFirewall},
	} {
		c.report.Time = now
		var got string
		for _, o := range viewObstacles(&c.report) {
			got += o.Title
		}
		check.Equal(t, name, got, c.want.Title)
	}
}

func TestExplainedCodesExist(t *testing.T) {
	doc := string(check.Must(os.ReadFile("../../../../docs/reference/findings.md")))
	for code := range explanations {
		check.Equal(t, code+" is documented", strings.Contains(doc, "| `"+code+"` |"), true)
	}
}

func TestFindingsAreEscapedAndLimited(t *testing.T) {
	var report zyre.Report
	for range 100 {
		text := "eve\u202e\n" + strings.Repeat("x", 5000)
		report.Findings = append(report.Findings, zyre.Finding{Severity: zyre.Problem, Code: diagnosis.Blocked, Text: text})
	}
	findings := viewObstacles(&report)[0].Findings
	check.Equal(t, "findings", len(findings), maxFindings)
	check.Equal(t, "has control characters", strings.ContainsAny(findings[0].Text, "\u202e\n"), false)
	check.Equal(t, "is shortened", len(findings[0].Text) < 2*maxFindingText, true)
}
