<?xml version="1.0" encoding="UTF-8"?>
<testsuites tests="5" failures="1" errors="3" time="3.000">
<testsuite name="test" tests="5" failures="1" errors="3" time="3.000" timestamp="2000-01-01T00:00:00">
<testcase name="a" classname="test" time="1.500"><properties><property name="worker" value="w AB0000"></property></properties><system-out><![CDATA[out
]]></system-out></testcase>
<testcase name="b" classname="test" time="0.000"><failure message="bad" type="failed"><![CDATA[\xfferr
]]></failure><system-out><![CDATA[\xff]]></system-out><system-err><![CDATA[err
]]></system-err></testcase>
<testcase name="c" classname="test" time="0.000"><error message="lost" type="in doubt"></error></testcase>
<testcase name="d" classname="test" time="0.000"><error message="late" type="stopped"></error></testcase>
<testcase name="all jobs have run" classname="test" time="0.000"><error message="aborted" type="unfinished"></error></testcase>
</testsuite>
</testsuites>
