// Package releases runs the released programs in one mesh with the current one.
//
// It contains only tests. Run them with make releases, which builds the programs from the git
// history.
//
// TestScriptsBehaveAsInReleases runs the shell scripts of scripts_table_test.go with the last two releases
// and the current program. Only the differences in scripts_changes_test.go may occur.
//
// No command offers streams, so TestPathsBetweenReleases runs testdata/peer, built with the packages
// of each release. It checks topics, streams and ciphers on direct, reverse and relayed connections.
//
// TestRosterOnEightHosts runs zyre in network namespaces, with the rules from docs/guide/roster.md.
// A sensor attempts forbidden actions, using both the current version and an old release that
// enforces no rules. The owner then removes the sensor while another device is offline.
//
// TestFarmOnFiveHosts distributes this repository's quick tests over three workers, breaks one test
// and kills one worker. The other results must match a local run, and a worker from a release
// without workspaces must receive no jobs. ".ci/run releases" tests six small packages this way,
// and ".ci/run farm" tests all of them.
package releases
