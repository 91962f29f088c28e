<?xml version="1.0" encoding="UTF-8"?>
<testsuites tests="6" failures="3" errors="1" time="1.411666">
	<testsuite tests="0" failures="0" time="0.000000" name="" timestamp="0001-01-01T00:00:00Z">
		<properties>
			<property name="go.version" value="go1.26.8 linux/amd64"></property>
		</properties>
	</testsuite>
	<testsuite tests="0" failures="0" time="0.000000" name="example.com/shop/broken" timestamp="2026-12-29T11:58:43Z">
		<properties>
			<property name="go.version" value="go1.26.8 linux/amd64"></property>
		</properties>
		<testcase classname="" name="TestMain" time="0.000000">
			<failure message="Failed" type="">FAIL&#x9;example.com/shop/broken [build failed]&#xA;</failure>
		</testcase>
	</testsuite>
	<testsuite tests="5" failures="2" skipped="1" time="0.019000" name="example.com/shop/cart" timestamp="2026-12-29T11:58:44Z">
		<properties>
			<property name="go.version" value="go1.26.8 linux/amd64"></property>
		</properties>
		<testcase classname="example.com/shop/cart" name="TestStock/coffee" time="0.000000">
			<failure message="Failed" type="">=== RUN   TestStock/coffee&#xA;    cart_test.go:11: �[31mgot 1�[0m, want &lt;2&gt; &amp; more&#xA;--- FAIL: TestStock/coffee (0.00s)&#xA;</failure>
		</testcase>
		<testcase classname="example.com/shop/cart" name="TestStock" time="0.000000">
			<failure message="Failed" type="">=== RUN   TestStock&#xA;--- FAIL: TestStock (0.00s)&#xA;</failure>
		</testcase>
		<testcase classname="example.com/shop/cart" name="TestPrint" time="0.000000">
			<skipped message="=== RUN   TestPrint&#xA;    cart_test.go:7: needs a printer&#xA;--- SKIP: TestPrint (0.00s)&#xA;"></skipped>
		</testcase>
		<testcase classname="example.com/shop/cart" name="TestTotal" time="0.000000"></testcase>
		<testcase classname="example.com/shop/cart" name="TestStock/green_tea" time="0.000000"></testcase>
	</testsuite>
	<testsuite tests="0" failures="0" time="0.000000" name="example.com/shop/empty" timestamp="2026-12-29T11:58:44Z">
		<properties>
			<property name="go.version" value="go1.26.8 linux/amd64"></property>
		</properties>
	</testsuite>
	<testsuite tests="1" failures="0" time="0.008000" name="example.com/shop/tax" timestamp="2026-12-29T11:58:44Z">
		<properties>
			<property name="go.version" value="go1.26.8 linux/amd64"></property>
		</properties>
		<testcase classname="example.com/shop/tax" name="TestAdd" time="0.000000"></testcase>
	</testsuite>
</testsuites>