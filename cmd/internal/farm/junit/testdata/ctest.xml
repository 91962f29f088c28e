<?xml version="1.0" encoding="UTF-8"?>
<testsuite name="(empty)"
	tests="10"
	failures="3"
	disabled="1"
	skipped="4"
	hostname=""
	time="2"
	timestamp="2026-12-30T04:42:55"
	>
	<testcase name="passes" classname="passes" time="0.00633861" status="run">
		<system-out>total: 5 € &lt;net&gt;
</system-out>
	</testcase>
	<testcase name="fails" classname="fails" time="0.00218677" status="fail">
		<failure message=""/>
		<system-out>want 120, got 100
</system-out>
	</testcase>
	<testcase name="crashes" classname="crashes" time="0.00584153" status="fail">
		<failure message=""/>
		<system-out></system-out>
	</testcase>
	<testcase name="skipped" classname="skipped" time="0.00541227" status="notrun">
		<skipped message="SKIP_RETURN_CODE=77"/>
		<system-out>no printer
</system-out>
	</testcase>
	<testcase name="skipped_by_output" classname="skipped_by_output" time="0.00506599" status="notrun">
		<skipped message="SKIP_REGULAR_EXPRESSION_MATCHED"/>
		<system-out>SKIP
</system-out>
	</testcase>
	<testcase name="disabled" classname="disabled" time="0" status="disabled">
		<system-out>Disabled</system-out>
	</testcase>
	<testcase name="times_out" classname="times_out" time="1.00628" status="fail">
		<failure message=""/>
		<system-out></system-out>
	</testcase>
	<testcase name="retried" classname="retried" time="0.00726856" status="run">
		<system-out></system-out>
	</testcase>
	<testcase name="missing_program" classname="missing_program" time="0" status="notrun">
		<skipped message="Unable to find executable"/>
		<system-out>Unable to find executable: no-such-program</system-out>
	</testcase>
	<testcase name="needs_fixture" classname="needs_fixture" time="0" status="notrun">
		<skipped message="Fixture dependency failed"/>
		<system-out>Failed test dependencies: fails</system-out>
	</testcase>
</testsuite>
