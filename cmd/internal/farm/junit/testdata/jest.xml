<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="jest tests" tests="9" failures="5" errors="1" time="2.303">
  <testsuite name="cart" errors="0" failures="4" skipped="1" timestamp="2026-12-30T04:43:21" time="1.183" tests="7">
    <testcase classname="cart costs 5 € &lt;net&gt;" name="cart costs 5 € &lt;net&gt;" time="0.015" file="cart.test.js">
    </testcase>
    <testcase classname="cart fails" name="cart fails" time="0.011" file="cart.test.js">
      <failure>Error: expect(received).toBe(expected) // Object.is equality

Expected: 120
Received: 100
    at Object.toBe (/shop/cart.test.js:3:37)
    at Promise.finally.completed (/shop/node_modules/jest-circus/build/jestAdapterInit.js:1834:28)
    at new Promise (&lt;anonymous&gt;)
    at callAsyncCircusFn (/shop/node_modules/jest-circus/build/jestAdapterInit.js:1774:10)
    at _callCircusTest (/shop/node_modules/jest-circus/build/jestAdapterInit.js:1167:40)
    at _runTestInContext (/shop/node_modules/jest-circus/build/jestAdapterInit.js:1103:3)
    at runTestWithContext (/shop/node_modules/jest-circus/build/jestAdapterInit.js:996:5)
    at _runTestsForDescribeBlockOnce (/shop/node_modules/jest-circus/build/jestAdapterInit.js:1008:11)
    at _runTestsForDescribeBlock (/shop/node_modules/jest-circus/build/jestAdapterInit.js:824:5)
    at _runTestsForDescribeBlockOnce (/shop/node_modules/jest-circus/build/jestAdapterInit.js:1003:11)
    at _runTestsForDescribeBlock (/shop/node_modules/jest-circus/build/jestAdapterInit.js:824:5)
    at run (/shop/node_modules/jest-circus/build/jestAdapterInit.js:789:3)
    at runAndTransformResultsToJestFormat (/shop/node_modules/jest-circus/build/jestAdapterInit.js:2300:21)
    at jestAdapter (/shop/node_modules/jest-circus/build/runner.js:111:19)
    at runTestInternal (/shop/node_modules/jest-runner/build/index.js:247:16)
    at runTest (/shop/node_modules/jest-runner/build/index.js:315:7)</failure>
    </testcase>
    <testcase classname="cart throws" name="cart throws" time="0.001" file="cart.test.js">
      <failure>TypeError: no stock
    at Object.&lt;anonymous&gt; (/shop/cart.test.js:4:32)
    at Promise.finally.completed (/shop/node_modules/jest-circus/build/jestAdapterInit.js:1834:28)
    at new Promise (&lt;anonymous&gt;)
    at callAsyncCircusFn (/shop/node_modules/jest-circus/build/jestAdapterInit.js:1774:10)
    at _callCircusTest (/shop/node_modules/jest-circus/build/jestAdapterInit.js:1167:40)
    at _runTestInContext (/shop/node_modules/jest-circus/build/jestAdapterInit.js:1103:3)
    at runTestWithContext (/shop/node_modules/jest-circus/build/jestAdapterInit.js:996:5)
    at _runTestsForDescribeBlockOnce (/shop/node_modules/jest-circus/build/jestAdapterInit.js:1008:11)
    at _runTestsForDescribeBlock (/shop/node_modules/jest-circus/build/jestAdapterInit.js:824:5)
    at _runTestsForDescribeBlockOnce (/shop/node_modules/jest-circus/build/jestAdapterInit.js:1003:11)
    at _runTestsForDescribeBlock (/shop/node_modules/jest-circus/build/jestAdapterInit.js:824:5)
    at run (/shop/node_modules/jest-circus/build/jestAdapterInit.js:789:3)
    at runAndTransformResultsToJestFormat (/shop/node_modules/jest-circus/build/jestAdapterInit.js:2300:21)
    at jestAdapter (/shop/node_modules/jest-circus/build/runner.js:111:19)
    at runTestInternal (/shop/node_modules/jest-runner/build/index.js:247:16)
    at runTest (/shop/node_modules/jest-runner/build/index.js:315:7)</failure>
    </testcase>
    <testcase classname="cart skipped" name="cart skipped" time="0" file="cart.test.js">
      <skipped/>
    </testcase>
    <testcase classname="cart refund" name="cart refund" time="0" file="cart.test.js">
    </testcase>
    <testcase classname="cart times out" name="cart times out" time="0.052" file="cart.test.js">
      <failure>Error: thrown: &quot;Exceeded timeout of 50 ms for a test.
Add a timeout value to this test to increase the timeout, if this is a long-running test. See https://jestjs.io/docs/api#testname-fn-timeout.&quot;
    at _getError (/shop/node_modules/jest-circus/build/jestAdapterInit.js:1985:12)
    at Array.map (&lt;anonymous&gt;)
    at makeSingleTestResult (/shop/node_modules/jest-circus/build/jestAdapterInit.js:1915:38)
    at makeTestResults (/shop/node_modules/jest-circus/build/jestAdapterInit.js:1945:26)
    at makeRunResult (/shop/node_modules/jest-circus/build/jestAdapterInit.js:1876:18)
    at run (/shop/node_modules/jest-circus/build/jestAdapterInit.js:797:35)
    at runAndTransformResultsToJestFormat (/shop/node_modules/jest-circus/build/jestAdapterInit.js:2300:21)
    at jestAdapter (/shop/node_modules/jest-circus/build/runner.js:111:19)
    at runTestInternal (/shop/node_modules/jest-runner/build/index.js:247:16)
    at runTest (/shop/node_modules/jest-runner/build/index.js:315:7)

[cause]: Error: thrown: &quot;Exceeded timeout of 50 ms for a test.
Add a timeout value to this test to increase the timeout, if this is a long-running test. See https://jestjs.io/docs/api#testname-fn-timeout.&quot;
    at test (/shop/cart.test.js:7:3)
    at _dispatchDescribe (/shop/node_modules/jest-circus/build/jestAdapterInit.js:626:26)
    at describe (/shop/node_modules/jest-circus/build/jestAdapterInit.js:594:44)
    at Object.describe (/shop/cart.test.js:1:1)
    at ModuleExecutor.exec (/shop/node_modules/jest-runtime/build/index.js:3055:26)
    at CjsLoader.loadModule (/shop/node_modules/jest-runtime/build/index.js:440:36)
    at CjsLoader.requireModule (/shop/node_modules/jest-runtime/build/index.js:335:12)
    at Runtime.requireModule (/shop/node_modules/jest-runtime/build/index.js:4981:27)
    at jestAdapter (/shop/node_modules/jest-circus/build/runner.js:96:13)
    at runTestInternal (/shop/node_modules/jest-runner/build/index.js:247:16)
    at runTest (/shop/node_modules/jest-runner/build/index.js:315:7)</failure>
    </testcase>
    <testcase classname="cart same name" name="cart same name" time="0.002" file="cart.test.js">
    </testcase>
    <testcase classname="cart same name" name="cart same name" time="0.006" file="cart.test.js">
      <failure>Error: expect(received).toBe(expected) // Object.is equality

Expected: 2
Received: 1
    at Object.toBe (/shop/cart.test.js:9:39)
    at Promise.finally.completed (/shop/node_modules/jest-circus/build/jestAdapterInit.js:1834:28)
    at new Promise (&lt;anonymous&gt;)
    at callAsyncCircusFn (/shop/node_modules/jest-circus/build/jestAdapterInit.js:1774:10)
    at _callCircusTest (/shop/node_modules/jest-circus/build/jestAdapterInit.js:1167:40)
    at _runTestInContext (/shop/node_modules/jest-circus/build/jestAdapterInit.js:1103:3)
    at runTestWithContext (/shop/node_modules/jest-circus/build/jestAdapterInit.js:996:5)
    at _runTestsForDescribeBlockOnce (/shop/node_modules/jest-circus/build/jestAdapterInit.js:1008:11)
    at _runTestsForDescribeBlock (/shop/node_modules/jest-circus/build/jestAdapterInit.js:824:5)
    at _runTestsForDescribeBlockOnce (/shop/node_modules/jest-circus/build/jestAdapterInit.js:1003:11)
    at _runTestsForDescribeBlock (/shop/node_modules/jest-circus/build/jestAdapterInit.js:824:5)
    at run (/shop/node_modules/jest-circus/build/jestAdapterInit.js:789:3)
    at runAndTransformResultsToJestFormat (/shop/node_modules/jest-circus/build/jestAdapterInit.js:2300:21)
    at jestAdapter (/shop/node_modules/jest-circus/build/runner.js:111:19)
    at runTestInternal (/shop/node_modules/jest-runner/build/index.js:247:16)
    at runTest (/shop/node_modules/jest-runner/build/index.js:315:7)</failure>
    </testcase>
    <system-out><![CDATA[[
  {
    "message": "total: 5",
    "origin": "    at Object.log (/shop/cart.test.js:2:43)\n    at Promise.finally.completed (/shop/node_modules/jest-circus/build/jestAdapterInit.js:1834:28)\n    at new Promise (<anonymous>)\n    at callAsyncCircusFn (/shop/node_modules/jest-circus/build/jestAdapterInit.js:1774:10)\n    at _callCircusTest (/shop/node_modules/jest-circus/build/jestAdapterInit.js:1167:40)\n    at _runTestInContext (/shop/node_modules/jest-circus/build/jestAdapterInit.js:1103:3)\n    at runTestWithContext (/shop/node_modules/jest-circus/build/jestAdapterInit.js:996:5)\n    at _runTestsForDescribeBlockOnce (/shop/node_modules/jest-circus/build/jestAdapterInit.js:1008:11)\n    at _runTestsForDescribeBlock (/shop/node_modules/jest-circus/build/jestAdapterInit.js:824:5)\n    at _runTestsForDescribeBlockOnce (/shop/node_modules/jest-circus/build/jestAdapterInit.js:1003:11)\n    at _runTestsForDescribeBlock (/shop/node_modules/jest-circus/build/jestAdapterInit.js:824:5)\n    at run (/shop/node_modules/jest-circus/build/jestAdapterInit.js:789:3)\n    at runAndTransformResultsToJestFormat (/shop/node_modules/jest-circus/build/jestAdapterInit.js:2300:21)\n    at jestAdapter (/shop/node_modules/jest-circus/build/runner.js:111:19)\n    at runTestInternal (/shop/node_modules/jest-runner/build/index.js:247:16)\n    at runTest (/shop/node_modules/jest-runner/build/index.js:315:7)",
    "type": "log"
  }
]]]></system-out>
  </testsuite>
  <testsuite name="undefined" errors="0" failures="1" skipped="0" timestamp="2026-12-30T04:43:22" time="0.331" tests="2">
    <testcase classname=" flaky" name=" flaky" time="0.007" file="retry.test.js">
    </testcase>
    <testcase classname=" always fails" name=" always fails" time="0.021" file="retry.test.js">
      <failure>Error: expect(received).toBe(expected) // Object.is equality

Expected: &quot;b&quot;
Received: &quot;a&quot;
    at Object.toBe (/shop/retry.test.js:4:42)
    at Promise.finally.completed (/shop/node_modules/jest-circus/build/jestAdapterInit.js:1834:28)
    at new Promise (&lt;anonymous&gt;)
    at callAsyncCircusFn (/shop/node_modules/jest-circus/build/jestAdapterInit.js:1774:10)
    at _callCircusTest (/shop/node_modules/jest-circus/build/jestAdapterInit.js:1167:40)
    at _runTestInContext (/shop/node_modules/jest-circus/build/jestAdapterInit.js:1103:3)
    at rerunTest (/shop/node_modules/jest-circus/build/jestAdapterInit.js:977:7)
    at _runTestsForDescribeBlockOnce (/shop/node_modules/jest-circus/build/jestAdapterInit.js:1033:5)
    at _runTestsForDescribeBlock (/shop/node_modules/jest-circus/build/jestAdapterInit.js:824:5)
    at run (/shop/node_modules/jest-circus/build/jestAdapterInit.js:789:3)
    at runAndTransformResultsToJestFormat (/shop/node_modules/jest-circus/build/jestAdapterInit.js:2300:21)
    at jestAdapter (/shop/node_modules/jest-circus/build/runner.js:111:19)
    at runTestInternal (/shop/node_modules/jest-runner/build/index.js:247:16)
    at runTest (/shop/node_modules/jest-runner/build/index.js:315:7)</failure>
    </testcase>
  </testsuite>
  <testsuite name="broken.test.js" errors="1" failures="0" skipped="0" timestamp="1970-01-01T00:00:00" time="0" tests="0">
    <testcase classname="Test suite failed to run" name="broken.test.js" time="0" file="broken.test.js">
      <error>  ● Test suite failed to run

    cannot load
</error>
    </testcase>
    <testcase classname="Test suite failed to run" name="broken.test.js" time="0" file="broken.test.js">
      <failure>{}</failure>
    </testcase>
  </testsuite>
</testsuites>