<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="nextest-run" tests="5" failures="3" errors="0" uuid="6eb9f0d2-8fbb-41a1-a7a7-3b8d09f053ed" timestamp="2026-12-30T04:41:35.701+00:00" time="4.091">
    <testsuite name="shop" tests="5" disabled="0" errors="0" failures="3">
        <testcase name="fails" classname="shop" timestamp="2026-12-30T04:41:35.701+00:00" time="0.023">
            <failure message="thread &apos;fails&apos; (29634) panicked at src/lib.rs:2:22" type="test failure with exit code 101">thread &apos;fails&apos; (29634) panicked at src/lib.rs:2:22:
assertion `left == right` failed: tax
  left: 120
 right: 100
note: run with `RUST_BACKTRACE=1` environment variable to display a backtrace</failure>
            <rerunFailure timestamp="2026-12-30T04:41:35.728+00:00" time="0.025" message="thread &apos;fails&apos; (29637) panicked at src/lib.rs:2:22" type="test failure with exit code 101">thread &apos;fails&apos; (29637) panicked at src/lib.rs:2:22:
assertion `left == right` failed: tax
  left: 120
 right: 100
note: run with `RUST_BACKTRACE=1` environment variable to display a backtrace
                <system-out>
running 1 test
test fails ... FAILED

failures:

failures:
    fails

test result: FAILED. 0 passed; 1 failed; 0 ignored; 0 measured; 5 filtered out; finished in 0.00s

</system-out>
                <system-err>
thread &apos;fails&apos; (29637) panicked at src/lib.rs:2:22:
assertion `left == right` failed: tax
  left: 120
 right: 100
note: run with `RUST_BACKTRACE=1` environment variable to display a backtrace
</system-err>
            </rerunFailure>
            <system-out>
running 1 test
test fails ... FAILED

failures:

failures:
    fails

test result: FAILED. 0 passed; 1 failed; 0 ignored; 0 measured; 5 filtered out; finished in 0.00s

</system-out>
            <system-err>
thread &apos;fails&apos; (29634) panicked at src/lib.rs:2:22:
assertion `left == right` failed: tax
  left: 120
 right: 100
note: run with `RUST_BACKTRACE=1` environment variable to display a backtrace
</system-err>
        </testcase>
        <testcase name="aborts" classname="shop" timestamp="2026-12-30T04:41:35.702+00:00" time="0.026">
            <failure message="process aborted with signal 6 (SIGABRT)" type="test abort">process aborted with signal 6 (SIGABRT)</failure>
            <rerunFailure timestamp="2026-12-30T04:41:35.732+00:00" time="0.025" message="process aborted with signal 6 (SIGABRT)" type="test abort">process aborted with signal 6 (SIGABRT)
                <system-out>
running 1 test
</system-out>
                <system-err></system-err>
            </rerunFailure>
            <system-out>
running 1 test
</system-out>
            <system-err></system-err>
        </testcase>
        <testcase name="passes" classname="shop" timestamp="2026-12-30T04:41:35.757+00:00" time="0.023">
            <system-out>
running 1 test
total: 5 € &lt;net&gt;
test passes ... ok

test result: ok. 1 passed; 0 failed; 0 ignored; 0 measured; 5 filtered out; finished in 0.00s

</system-out>
            <system-err></system-err>
        </testcase>
        <testcase name="flaky" classname="shop" timestamp="2026-12-30T04:41:35.779+00:00" time="0.020">
            <flakyFailure timestamp="2026-12-30T04:41:35.753+00:00" time="0.024" message="thread &apos;flaky&apos; (29641) panicked at src/lib.rs:6:88" type="test failure with exit code 101">thread &apos;flaky&apos; (29641) panicked at src/lib.rs:6:88:
cold cache
note: run with `RUST_BACKTRACE=1` environment variable to display a backtrace
                <system-out>
running 1 test
first
test flaky ... FAILED

failures:

failures:
    flaky

test result: FAILED. 0 passed; 1 failed; 0 ignored; 0 measured; 5 filtered out; finished in 0.00s

</system-out>
                <system-err>
thread &apos;flaky&apos; (29641) panicked at src/lib.rs:6:88:
cold cache
note: run with `RUST_BACKTRACE=1` environment variable to display a backtrace
</system-err>
            </flakyFailure>
            <system-out>
running 1 test
test flaky ... ok

test result: ok. 1 passed; 0 failed; 0 ignored; 0 measured; 5 filtered out; finished in 0.00s

</system-out>
            <system-err></system-err>
        </testcase>
        <testcase name="times_out" classname="shop" timestamp="2026-12-30T04:41:35.782+00:00" time="2.004">
            <failure type="test timeout"/>
            <rerunFailure timestamp="2026-12-30T04:41:37.787+00:00" time="2.004" type="test timeout">
                <system-out>
running 1 test
</system-out>
                <system-err></system-err>
            </rerunFailure>
            <system-out>
running 1 test
</system-out>
            <system-err></system-err>
        </testcase>
    </testsuite>
</testsuites>
