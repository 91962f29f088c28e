// Package releases runs the program of the last release in one mesh with the current one.
//
// It contains only tests. Run them with make releases, which builds that program from the git
// history.
//
// TestScriptsBehaveAsInTheRelease runs the shell scripts of scripts_table_test.go with both programs.
// Only the differences in scripts_changes_test.go may occur.
//
// No command offers streams, so TestPathsBetweenReleases runs testdata/peer, built with the packages
// of each version. It checks topics, streams and ciphers on direct, reverse and relayed connections.
// It is also the holder in TestRecordsBetweenReleases, because no command updates the record of a lease.
//
// TestRosterOnEightHosts runs zyre in network namespaces, with the rules from docs/guide/roster.md.
// A sensor attempts forbidden actions, using both the current version and a released node that
// enforces no rules. The owner then removes the sensor while another device is offline.
//
// TestAFleetUpgradesItself runs the units of the release's guide to fleets in network namespaces, with and
// without a roster. The devices install firmware that contains the current program. They then get an update,
// a hotfix from another host, and a new gateway.
//
// TestFarmOnFiveHosts distributes this repository's quick tests over three workers, breaks one test
// and kills one worker. The other results must match a local run, and a released worker
// without a workspace must receive no jobs. ".ci/run releases" tests six small packages this way,
// and ".ci/run farm" tests all of them.
package releases
