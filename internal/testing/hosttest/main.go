package hosttest

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"go.uber.org/goleak"
)

// isolatedVariable tells a copy of the test program to keep the environment that its parent has prepared.
const isolatedVariable = "ZYRE_TEST_ISOLATED"

var (
	// userSetting matches the variables with which a user configures our programs, or those that they run.
	userSetting = regexp.MustCompile(`^((ZYRE|ZSYS|NATS|MQTT|GIT|XDG|SUDO)_.*|NO_COLOR|DBUS_SESSION_BUS_ADDRESS|(STATE|CREDENTIALS)_DIRECTORY)$`)
	// testSetting matches the variables among those that configure the tests.
	testSetting = regexp.MustCompile(`^ZYRE_(TEST_.*|INTEROP_.*|PAGE_.*|KILLS)$`)
)

// Main is the TestMain of a package. It runs the tests with Isolate, fails if they leak goroutines, and exits.
func Main(m *testing.M, ignored ...goleak.Option) {
	speedUp()
	log.SetOutput(quietLog{log.Writer()})
	goleak.VerifyTestMain(isolatedTests{m}, ignored...)
}

// quietLog drops the warnings of nodes without a logger, unless the tests run with -v. Most tests cause them on
// purpose, and they would bury a failure.
type quietLog struct{ io.Writer }

func (l quietLog) Write(line []byte) (int, error) {
	if bytes.Contains(line, []byte(" WARN zyre: ")) && flag.Parsed() && !testing.Verbose() {
		return len(line), nil
	}
	return l.Writer.Write(line)
}

type isolatedTests struct{ m *testing.M }

func (tests isolatedTests) Run() int { return Isolate(tests.m.Run) }

// Isolate calls run with an empty home directory, without the user's settings in the environment, and with
// loopback as the default interface. Child processes inherit all that, but the go command keeps its caches.
// It returns the exit code from run, and does not restore the environment.
func Isolate(run func() int) int {
	if os.Getenv(isolatedVariable) != "" {
		return run()
	}
	home, err := os.MkdirTemp("", "zyre-home")
	if err == nil {
		defer func() { _ = os.RemoveAll(home) }() // a child process may still write there
		err = replaceEnvironment(home)
	}
	if err != nil {
		log.Printf("cannot give the tests a home directory: %v", err)
		return 1
	}
	return run()
}

func replaceEnvironment(home string) error {
	env, err := goSettings()
	if err != nil {
		return err
	}
	for _, entry := range os.Environ() {
		name, _, _ := strings.Cut(entry, "=")
		if userSetting.MatchString(name) && !testSetting.MatchString(name) {
			err = errors.Join(err, os.Unsetenv(name))
		}
	}
	env = append(env, HomeEnv(home)...)
	env = append(env, isolatedVariable+"=1", "ZYRE_INTERFACE=lo", "BROWSER="+filepath.Join(home, "no-browser"))
	for _, entry := range env {
		name, value, _ := strings.Cut(entry, "=")
		err = errors.Join(err, os.Setenv(name, value))
	}
	return errors.Join(err, turnOffTelemetry())
}

// goSettings returns, as environment entries, the paths that the go command would otherwise derive from the
// new home directory. Without them, tests that build programs would download and compile everything again.
func goSettings() (env []string, err error) {
	out, err := exec.Command("go", "env", "-json", "GOCACHE", "GOENV", "GOMODCACHE", "GOPATH").Output()
	if errors.Is(err, exec.ErrNotFound) {
		return nil, nil // a compiled test on another machine
	}
	if err != nil {
		return nil, fmt.Errorf("go env: %w", err)
	}
	var settings map[string]string
	err = json.Unmarshal(out, &settings)
	for name, value := range settings {
		env = append(env, name+"="+value)
	}
	return env, err
}

// turnOffTelemetry keeps the go command from starting a process that writes to the home directory after the
// tests have removed it.
func turnOffTelemetry() error {
	config, err := os.UserConfigDir()
	if err != nil {
		return err
	}
	dir := filepath.Join(config, "go", "telemetry")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, "mode"), []byte("off"), 0o600)
}
