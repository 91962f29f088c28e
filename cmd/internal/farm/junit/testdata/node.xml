<?xml version="1.0" encoding="utf-8"?>
<testsuites>
	<testcase name="/shop/test/broken.test.js" time="0.276394" classname="test" failure="test failed">
		<failure type="testCodeFailure" message="test failed">
[Error: test failed] { code: 'ERR_TEST_FAILURE', failureType: 'testCodeFailure', cause: 'test failed', exitCode: 1, signal: null }
		</failure>
	</testcase>
	<testcase name="total" time="0.005843" classname="test"/>
	<testcase name="tax" time="0.005288" classname="test" failure="Expected values to be strictly deep-equal:+ actual - expected  {+   tax: 100-   tax: 120  }">
		<failure type="testCodeFailure" message="Expected values to be strictly deep-equal:+ actual - expected  {+   tax: 100-   tax: 120  }">
[Error [ERR_TEST_FAILURE]: Expected values to be strictly deep-equal:
+ actual - expected

  {
+   tax: 100
-   tax: 120
  }] {
  code: 'ERR_TEST_FAILURE',
  failureType: 'testCodeFailure',
  cause: AssertionError [ERR_ASSERTION]: Expected values to be strictly deep-equal:
  + actual - expected
  
    {
  +   tax: 100
  -   tax: 120
    }
      at TestContext.&lt;anonymous> (/shop/test/cart.test.js:4:26)
      at Test.runInAsyncScope (node:async_hooks:206:9)
      at Test.run (node:internal/test_runner/test:796:25)
      at Test.processPendingSubtests (node:internal/test_runner/test:526:18)
      at Test.postRun (node:internal/test_runner/test:889:19)
      at Test.run (node:internal/test_runner/test:835:12)
      at async Test.processPendingSubtests (node:internal/test_runner/test:526:7) {
    generatedMessage: true,
    code: 'ERR_ASSERTION',
    actual: { tax: 100 },
    expected: { tax: 120 },
    operator: 'deepStrictEqual'
  }
}
		</failure>
	</testcase>
	<testcase name="save" time="0.000190" classname="test" failure="[31mno database[0m &lt;db> &amp; more">
		<failure type="testCodeFailure" message="[31mno database[0m &lt;db> &amp; more">
[Error [ERR_TEST_FAILURE]: [31mno database[0m &lt;db> &amp; more] {
  code: 'ERR_TEST_FAILURE',
  failureType: 'testCodeFailure',
  cause: Error: [31mno database[0m &lt;db> &amp; more
      at TestContext.&lt;anonymous> (/shop/test/cart.test.js:5:28)
      at Test.runInAsyncScope (node:async_hooks:206:9)
      at Test.run (node:internal/test_runner/test:796:25)
      at Test.processPendingSubtests (node:internal/test_runner/test:526:18)
      at Test.postRun (node:internal/test_runner/test:889:19)
      at Test.run (node:internal/test_runner/test:835:12)
      at async Test.processPendingSubtests (node:internal/test_runner/test:526:7)
}
		</failure>
	</testcase>
	<testcase name="print" time="0.000146" classname="test">
		<skipped type="skipped" message="needs a printer"/>
	</testcase>
	<testcase name="round" time="0.000328" classname="test" failure="off by one">
		<skipped type="todo" message="known bug"/>
		<failure type="testCodeFailure" message="off by one">
[Error [ERR_TEST_FAILURE]: off by one] {
  code: 'ERR_TEST_FAILURE',
  failureType: 'testCodeFailure',
  cause: AssertionError [ERR_ASSERTION]: off by one
      at TestContext.&lt;anonymous> (/shop/test/cart.test.js:7:51)
      at Test.runInAsyncScope (node:async_hooks:206:9)
      at Test.run (node:internal/test_runner/test:796:25)
      at Test.processPendingSubtests (node:internal/test_runner/test:526:18)
      at Test.postRun (node:internal/test_runner/test:889:19)
      at Test.run (node:internal/test_runner/test:835:12)
      at async Test.processPendingSubtests (node:internal/test_runner/test:526:7) {
    generatedMessage: false,
    code: 'ERR_ASSERTION',
    actual: undefined,
    expected: undefined,
    operator: 'fail'
  }
}
		</failure>
	</testcase>
	<testsuite name="stock" time="0.008568" disabled="0" errors="0" tests="2" failures="1" skipped="0" hostname="worker">
		<testcase name="is &amp;quot;full&amp;quot;" time="0.000342" classname="test"/>
		<!-- 3 left -->
		<testsuite name="left" time="0.007234" disabled="0" errors="0" tests="2" failures="1" skipped="0" hostname="worker">
			<testcase name="green tea" time="0.000255" classname="test"/>
			<testcase name="coffee" time="0.000344" classname="test" failure="1 == 2">
				<failure type="testCodeFailure" message="1 == 2">
Error [ERR_TEST_FAILURE]: 1 == 2
    at async Promise.all (index 0) {
  code: 'ERR_TEST_FAILURE',
  failureType: 'testCodeFailure',
  cause: AssertionError [ERR_ASSERTION]: 1 == 2
      at TestContext.&lt;anonymous> (/shop/test/cart.test.js:12:31)
      at Test.runInAsyncScope (node:async_hooks:206:9)
      at Test.run (node:internal/test_runner/test:796:25)
      at Suite.processPendingSubtests (node:internal/test_runner/test:526:18)
      at Test.postRun (node:internal/test_runner/test:889:19)
      at Test.run (node:internal/test_runner/test:835:12)
      at async Promise.all (index 0)
      at async Suite.run (node:internal/test_runner/test:1135:7)
      at async Suite.processPendingSubtests (node:internal/test_runner/test:526:7) {
    generatedMessage: true,
    code: 'ERR_ASSERTION',
    actual: 1,
    expected: 2,
    operator: '=='
  }
}
				</failure>
			</testcase>
		</testsuite>
	</testsuite>
	<!-- tests 9 -->
	<!-- suites 2 -->
	<!-- pass 3 -->
	<!-- fail 4 -->
	<!-- cancelled 0 -->
	<!-- skipped 1 -->
	<!-- todo 1 -->
	<!-- duration_ms 634.312748 -->
</testsuites>
