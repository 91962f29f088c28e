<?xml version="1.0" encoding="UTF-8"?>
<testsuites tests="11" failures="4" disabled="2" errors="0" time="0" timestamp="2026-12-30T04:43:01.195" name="AllTests">
  <testsuite name="Cart" tests="6" failures="3" disabled="1" skipped="1" errors="0" time="0" timestamp="2026-12-30T04:43:01.195">
    <testcase name="Passes" file="cart_test.cc" line="3" status="run" result="completed" time="0" timestamp="2026-12-30T04:43:01.195" classname="Cart">
      <properties>
        <property name="currency" value="€"/>
      </properties>
    </testcase>
    <testcase name="FailsTwice" file="cart_test.cc" line="4" status="run" result="completed" time="0" timestamp="2026-12-30T04:43:01.195" classname="Cart">
      <failure message="cart_test.cc:4&#x0A;Expected equality of these values:&#x0A;  120&#x0A;  100&#x0A;tax &lt;net&gt; ]]&gt;" type=""><![CDATA[cart_test.cc:4
Expected equality of these values:
  120
  100
tax <net> ]]>]]&gt;<![CDATA[]]></failure>
      <failure message="cart_test.cc:4&#x0A;Value of: false&#x0A;  Actual: false&#x0A;Expected: true" type=""><![CDATA[cart_test.cc:4
Value of: false
  Actual: false
Expected: true]]></failure>
    </testcase>
    <testcase name="Throws" file="cart_test.cc" line="5" status="run" result="completed" time="0" timestamp="2026-12-30T04:43:01.195" classname="Cart">
      <failure message="unknown file&#x0A;C++ exception with description &quot;no stock&quot; thrown in the test body." type=""><![CDATA[unknown file
C++ exception with description "no stock" thrown in the test body.]]></failure>
    </testcase>
    <testcase name="Skipped" file="cart_test.cc" line="6" status="run" result="skipped" time="0" timestamp="2026-12-30T04:43:01.195" classname="Cart">
      <skipped message="cart_test.cc:6&#x0A;no printer"><![CDATA[cart_test.cc:6
no printer]]></skipped>
    </testcase>
    <testcase name="FailsThenSkips" file="cart_test.cc" line="7" status="run" result="completed" time="0" timestamp="2026-12-30T04:43:01.195" classname="Cart">
      <failure message="cart_test.cc:7&#x0A;Expected equality of these values:&#x0A;  1&#x0A;  2" type=""><![CDATA[cart_test.cc:7
Expected equality of these values:
  1
  2]]></failure>
      <skipped message="cart_test.cc:7&#x0A;gave up"><![CDATA[cart_test.cc:7
gave up]]></skipped>
    </testcase>
    <testcase name="DISABLED_Refund" file="cart_test.cc" line="8" status="notrun" result="suppressed" time="0" timestamp="1970-01-01T00:00:00.000" classname="Cart" />
  </testsuite>
  <testsuite name="DISABLED_Pump" tests="1" failures="0" disabled="1" skipped="0" errors="0" time="0" timestamp="1970-01-01T00:00:00.000">
    <testcase name="Starts" file="cart_test.cc" line="9" status="notrun" result="suppressed" time="0" timestamp="1970-01-01T00:00:00.000" classname="DISABLED_Pump" />
  </testsuite>
  <testsuite name="Typed/0" tests="1" failures="0" disabled="0" skipped="0" errors="0" time="0" timestamp="2026-12-30T04:43:01.195">
    <testcase name="Passes" type_param="int" file="cart_test.cc" line="15" status="run" result="completed" time="0" timestamp="2026-12-30T04:43:01.195" classname="Typed/0" />
  </testsuite>
  <testsuite name="Db" tests="1" failures="0" disabled="0" skipped="1" errors="0" time="0" timestamp="2026-12-30T04:43:01.195" engine="memory">
    <testcase name="Reads" file="cart_test.cc" line="17" status="run" result="skipped" time="0" timestamp="1970-01-01T00:00:00.000" classname="Db">
      <skipped message="cart_test.cc:17&#x0A;"><![CDATA[cart_test.cc:17
]]></skipped>
    </testcase>
  </testsuite>
  <testsuite name="Cups/Sizes" tests="2" failures="1" disabled="0" skipped="0" errors="0" time="0" timestamp="2026-12-30T04:43:01.196">
    <testcase name="IsSmall/0" value_param="1" file="cart_test.cc" line="11" status="run" result="completed" time="0" timestamp="2026-12-30T04:43:01.196" classname="Cups/Sizes" />
    <testcase name="IsSmall/1" value_param="9" file="cart_test.cc" line="11" status="run" result="completed" time="0" timestamp="2026-12-30T04:43:01.196" classname="Cups/Sizes">
      <failure message="cart_test.cc:11&#x0A;Expected: (GetParam()) &lt; (5), actual: 9 vs 5" type=""><![CDATA[cart_test.cc:11
Expected: (GetParam()) < (5), actual: 9 vs 5]]></failure>
    </testcase>
  </testsuite>
</testsuites>
