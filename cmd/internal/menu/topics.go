package menu

import (
	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
)

const farmHelp = `Spread tests or other jobs over the machines on your network. A worker runs any
code that a caller sends, and gets the caller's files, so first admit each
machine to a secure mesh:

  zyre roster init office    # on your machine
  zyre roster invite lab1    # prints a code, and waits
  zyre roster join CODE      # on lab1

Then start a worker on each machine, and send the jobs:

  # on each machine
  zyre serve test --workspace ~/jobs -- xargs go test
  # in your project
  (go list ./... > jobs.txt && zyre call test --each --with . < jobs.txt)

Each input line is a job. A worker runs its command once per job, with that line
on standard input, in a copy of the directory that you pass to --with. The copy
leaves out .git, files that git ignores, and the mesh's secret keys. The exit
code is 0 only if all jobs succeeded.

To do more, add these flags to "zyre call":

  --idempotent        move the jobs of a lost worker to other workers
  --retries 2         repeat a job that fails
  --live              print output immediately, not when each job ends
  --return out        fetch the files that the jobs write to the directory out
  --junit report.xml  write a report for a CI server
  --setup 'npm ci'    prepare each worker; start the workers with --allow-setup
  --joblog run.tsv    record the results, so that --resume can continue the run

A worker runs one job at a time, unless you start it with --parallel.

"zyre serve --help" and "zyre call --help" list all flags. The full guide is at
` + cli.ManualURL + `guide/farm.md`

const rolloutHelp = `Install a file, such as firmware, on a set of devices, and get the result from
each one. First admit the devices to a secure mesh: see "zyre roster --help".
Every device then runs "zyre receive" with an install command, and you run
"zyre publish":

  zyre receive inbox --name lamp -- ./install.sh         # on each device
  zyre publish fw-1.2.bin --as fw.bin --expect lamp,door
  zyre inventory --summary                               # what is installed?

The install command gets the verified file on standard input, and its path in
ZYRE_FILE. Put the inbox on storage that survives reboots and updates.

publish exits with code 0 if every expected device has the file and no install
command failed. Otherwise, it lists the devices that did not confirm. To retry
those, run it again. Publish every version under the same name (--as), so that
you can roll back by publishing the old file.

Only the devices in --expect install the file, but receivers without a command
get it too. To do more, add these flags to "zyre publish":

  --role sensor     send only to the roster's members with this role
  --batch 5         update one device, and after a success, five at a time
  --max-failures 1  with --batch, tolerate one failure instead of none
  --wait 5m         wait this long for a device that is offline or rebooting
  --stay            keep running, and update devices as they come online
  --label 1.2       name this version in the inventory
  --reinstall       run the install command again, even where it has succeeded

To see which version each device is running, add --version-file to its receiver.

"zyre publish --help" and "zyre receive --help" list all flags. The full guide
is at ` + cli.ManualURL + `guide/rollouts.md`

// helpTopics returns the topics of "zyre help".
func helpTopics() []*cobra.Command {
	return []*cobra.Command{
		cli.NewTopic("farm", "Spread tests or other jobs over several machines", farmHelp),
		cli.NewTopic("rollout", "Install firmware or other files on many devices", rolloutHelp),
		cli.NewFlagsTopic(),
	}
}
