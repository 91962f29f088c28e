package cli

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/zyre"
)

// configOf returns the configuration that a command gets from args and the environment.
func configOf(t *testing.T, args ...string) (zyre.Config, error) {
	t.Helper()
	var f MeshFlags
	var cfg zyre.Config
	cmd := &cobra.Command{Use: "test", SilenceErrors: true, SilenceUsage: true, RunE: func(*cobra.Command, []string) (err error) {
		cfg, err = f.Config(&bytes.Buffer{})
		return err
	}}
	f.Add(cmd)
	cmd.SetArgs(append([]string{}, args...))
	err := cmd.Execute()
	return cfg, err
}

func TestVariablesSetFlags(t *testing.T) {
	secret := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(secret, []byte("open sesame\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("ZYRE_NAME", "alice")
	t.Setenv("ZYRE_PORT", "5671")
	t.Setenv("ZYRE_CLUSTER", "home")
	t.Setenv("ZYRE_SECRET_FILE", secret)
	t.Setenv("ZYRE_ALLOW", "any")
	cfg, err := configOf(t)
	if err != nil {
		t.Fatal(err)
	}
	if cfg.Name != "alice" || cfg.BeaconPort != 5671 || cfg.Cluster != "home" {
		t.Errorf("got name %q, port %d, cluster %q", cfg.Name, cfg.BeaconPort, cfg.Cluster)
	}
	if cfg.Security == nil || cfg.Security.Secret != "open sesame" || cfg.Security.Allow != zyre.AllowAny {
		t.Errorf("got security %+v", cfg.Security)
	}
	cfg, err = configOf(t, "--name", "bob", "--port", "5670", "--cluster=", "--secret-file=", "--allow=")
	if err != nil {
		t.Fatal(err)
	}
	if cfg.Name != "bob" || cfg.BeaconPort != 5670 || cfg.Cluster != "" || cfg.Security != nil {
		t.Errorf("with flags, got name %q, port %d, cluster %q, security %+v", cfg.Name, cfg.BeaconPort, cfg.Cluster, cfg.Security)
	}
}

func TestErrorsNameTheVariable(t *testing.T) {
	missing := filepath.Join(t.TempDir(), "missing")
	for _, c := range [][2]string{
		{"ZYRE_LOW_POWER", "maybe"}, {"ZYRE_PORT", "many"}, {"ZYRE_PORT", "70000"}, {"ZYRE_NAME", strings.Repeat("n", 256)},
		{"ZYRE_CLUSTER", strings.Repeat("c", 256)}, {"ZYRE_CERT", missing}, {"ZYRE_ALLOW", missing}, {"ZYRE_SECRET_FILE", missing},
	} {
		t.Run(c[0], func(t *testing.T) {
			t.Setenv(c[0], c[1])
			_, err := configOf(t)
			if _, ok := errors.AsType[*console.UsageError](err); !ok || !strings.HasPrefix(err.Error(), c[0]) {
				t.Errorf("%.20q: got %v, want a usage error that begins with the variable", c[1], err)
			}
		})
	}
}

func TestHelpNamesTheVariables(t *testing.T) {
	cmd := &cobra.Command{Use: "test"}
	new(MeshFlags).Add(cmd)
	for flag, variable := range lifecycle.FlagVariables {
		if usage := cmd.Flags().Lookup(flag).Usage; !strings.Contains(usage, "$"+variable) {
			t.Errorf("the help of --%s is %q, want $%s in it", flag, usage, variable)
		}
	}
}

func TestFlagsWinOverLowPower(t *testing.T) {
	t.Setenv("ZYRE_LOW_POWER", "1")
	cfg, err := configOf(t, "--evasive", "5s")
	if err != nil || !cfg.LowPower || cfg.Interval != 0 || cfg.Evasive != 5*time.Second || cfg.Expired != 0 {
		t.Errorf("got LowPower %t and times %v, %v, %v, error %v; want true, and only Evasive", cfg.LowPower, cfg.Interval, cfg.Evasive, cfg.Expired, err)
	}
}
