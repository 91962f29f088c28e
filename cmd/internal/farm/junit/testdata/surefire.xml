<?xml version="1.0" encoding="UTF-8"?>
<testsuite xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:noNamespaceSchemaLocation="https://maven.apache.org/surefire/maven-surefire-plugin/xsd/surefire-test-report.xsd" name="shop.CartTest" time="0.591" tests="15" errors="6" skipped="2" failures="4">
  <properties>
    <property name="java.specification.version" value="17"/>
    <property name="line.separator" value="&#10;"/>
    <property name="file.encoding" value="UTF-8"/>
  </properties>
  <testcase name="timesOut" classname="shop.CartTest" time="0.222">
    <error message="test timed out after 200 milliseconds" type="org.junit.runners.model.TestTimedOutException">org.junit.runners.model.TestTimedOutException: test timed out after 200 milliseconds
	at app//shop.CartTest.timesOut(CartTest.java:11)
</error>
    <rerunError message="test timed out after 200 milliseconds" type="org.junit.runners.model.TestTimedOutException">
      <stackTrace>org.junit.runners.model.TestTimedOutException: test timed out after 200 milliseconds
	at app//shop.CartTest.timesOut(CartTest.java:11)
</stackTrace>
    </rerunError>
  </testcase>
  <testcase name="flakyFailure" classname="shop.CartTest" time="0.004">
    <flakyFailure message="expected:&lt;2&gt; but was:&lt;1&gt;" type="java.lang.AssertionError">
      <stackTrace><![CDATA[java.lang.AssertionError: expected:<2> but was:<1>
	at shop.CartTest.flakyFailure(CartTest.java:12)
]]></stackTrace>
      <system-out><![CDATA[attempt 1
]]></system-out>
    </flakyFailure>
  </testcase>
  <testcase name="passes" classname="shop.CartTest" time="0.002"/>
  <testcase name="failsThenErrs" classname="shop.CartTest" time="0">
    <failure message="first" type="java.lang.AssertionError">java.lang.AssertionError: first
	at shop.CartTest.failsThenErrs(CartTest.java:14)
</failure>
    <rerunError message="second" type="java.lang.IllegalStateException">
      <stackTrace>java.lang.IllegalStateException: second
	at shop.CartTest.failsThenErrs(CartTest.java:14)
</stackTrace>
    </rerunError>
  </testcase>
  <testcase name="errs" classname="shop.CartTest" time="0.001">
    <error message="no stock" type="java.lang.IllegalStateException">java.lang.IllegalStateException: no stock
	at shop.CartTest.errs(CartTest.java:8)
</error>
    <system-err><![CDATA[looking for stock
]]></system-err>
    <rerunError message="no stock" type="java.lang.IllegalStateException">
      <stackTrace>java.lang.IllegalStateException: no stock
	at shop.CartTest.errs(CartTest.java:8)
</stackTrace>
      <system-err><![CDATA[looking for stock
]]></system-err>
    </rerunError>
  </testcase>
  <testcase name="fails" classname="shop.CartTest" time="0">
    <failure message="expected:&lt;120&gt; but was:&lt;100&gt;" type="java.lang.AssertionError"><![CDATA[java.lang.AssertionError: expected:<120> but was:<100>
	at shop.CartTest.fails(CartTest.java:7)
]]></failure>
    <system-out><![CDATA[adding tax
]]></system-out>
    <rerunFailure message="expected:&lt;120&gt; but was:&lt;100&gt;" type="java.lang.AssertionError">
      <stackTrace><![CDATA[java.lang.AssertionError: expected:<120> but was:<100>
	at shop.CartTest.fails(CartTest.java:7)
]]></stackTrace>
      <system-out><![CDATA[adding tax
]]></system-out>
    </rerunFailure>
  </testcase>
  <testcase name="disabled" classname="shop.CartTest" time="0">
    <skipped message="not written"/>
  </testcase>
  <testcase name="flakyError" classname="shop.CartTest" time="0">
    <flakyError message="cold cache" type="java.lang.IllegalStateException">
      <stackTrace>java.lang.IllegalStateException: cold cache
	at shop.CartTest.flakyError(CartTest.java:13)
</stackTrace>
      <system-err><![CDATA[attempt 1
]]></system-err>
    </flakyError>
  </testcase>
  <testcase name="skipped" classname="shop.CartTest" time="0">
    <skipped message="no printer"/>
  </testcase>
</testsuite>
