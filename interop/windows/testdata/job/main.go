// Command job is what the tests let zyre run on Windows.
//
//	job upper           copies standard input to standard output, in capitals
//	job args WORD...    prints its arguments
//	job exit CODE       exits with this code
//	job tree ADDRESS    starts a grandchild through a child that exits, and stays
//	job orphan ADDRESS  starts a child that stays and shares its output, and exits
//	job stay ADDRESS    stays
//
// A process that stays connects to the TCP address, and runs until the test closes that connection.
package main

import (
	"bytes"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"os/exec"
	"strconv"
	"syscall"
)

// detachedProcess is the creation flag for a process without its parent's console.
const detachedProcess = 0x8

func main() {
	if err := run(os.Args[1], os.Args[2:]); err != nil {
		log.Fatal(err)
	}
}

func run(verb string, args []string) error {
	switch verb {
	case "upper":
		text, err := io.ReadAll(os.Stdin)
		if err != nil {
			return err
		}
		_, err = os.Stdout.Write(bytes.ToUpper(text))
		return err
	case "args":
		_, err := fmt.Print(args)
		return err
	case "exit":
		code, err := strconv.Atoi(args[0])
		if err != nil {
			return err
		}
		os.Exit(code)
	case "tree":
		if err := detached("orphan", args[0]).Run(); err != nil {
			return err
		}
		return stay(args[0])
	case "orphan":
		child := detached("stay", args[0])
		child.Stdout = os.Stdout
		child.Stderr = os.Stderr
		return child.Start()
	case "stay":
		return stay(args[0])
	}
	return fmt.Errorf("unknown verb %q", verb)
}

// detached returns a command that runs this program in a process group of its own, without a console.
func detached(args ...string) *exec.Cmd {
	cmd := exec.Command(os.Args[0], args...)
	cmd.SysProcAttr = &syscall.SysProcAttr{CreationFlags: syscall.CREATE_NEW_PROCESS_GROUP | detachedProcess}
	return cmd
}

func stay(address string) error {
	conn, err := net.Dial("tcp", address)
	if err != nil {
		return err
	}
	_, err = io.Copy(io.Discard, conn)
	return err
}
