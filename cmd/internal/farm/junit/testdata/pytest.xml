<?xml version="1.0" encoding="utf-8"?><testsuites><testsuite name="pytest" errors="2" failures="1" skipped="3" tests="9" time="0.153" timestamp="2026-12-29T11:58:41.338241" hostname="worker"><testcase classname="" name="tests.test_broken" time="0.000"><error message="collection failure">ImportError while importing test module '/shop/tests/test_broken.py'.
Hint: make sure your test modules/packages have valid Python names.
Traceback:
importlib/__init__.py:126: in import_module
    return _bootstrap._gcd_import(name[level:], package, level)
tests/test_broken.py:1: in &lt;module&gt;
    import absent_module
E   ModuleNotFoundError: No module named 'absent_module'</error></testcase><testcase classname="" name="tests.test_optional" time="0.000"><skipped message="collection skipped">('/shop/tests/test_optional.py', 2, "Skipped: could not import 'absent_module': No module named 'absent_module'")</skipped></testcase><testcase classname="tests.test_cart" name="test_total" time="0.007"><system-out>--------------------------------- Captured Log ---------------------------------

--------------------------------- Captured Out ---------------------------------
adding 1 &amp; 2

</system-out><system-err>--------------------------------- Captured Err ---------------------------------

</system-err></testcase><testcase classname="tests.test_cart" name="test_tax" time="0.001"><failure message="assert 100 == 120">tests/test_cart.py:14: in test_tax
    assert 100 == 120
E   assert 100 == 120</failure><system-out>--------------------------------- Captured Log ---------------------------------

--------------------------------- Captured Out ---------------------------------
#x1B[31mred#x1B[0m &lt;text&gt;

</system-out><system-err>--------------------------------- Captured Err ---------------------------------
a warning

</system-err></testcase><testcase classname="tests.test_cart" name="test_save" time="0.001"><error message="failed on setup with &quot;RuntimeError: no database&quot;">tests/test_cart.py:6: in database
    raise RuntimeError("no database")
E   RuntimeError: no database</error><system-out>--------------------------------- Captured Log ---------------------------------

--------------------------------- Captured Out ---------------------------------

</system-out><system-err>--------------------------------- Captured Err ---------------------------------

</system-err></testcase><testcase classname="tests.test_cart" name="test_print" time="0.000"><skipped type="pytest.skip" message="needs a printer">/shop/tests/test_cart.py:18: needs a printer</skipped><system-out>--------------------------------- Captured Log ---------------------------------

--------------------------------- Captured Out ---------------------------------

</system-out><system-err>--------------------------------- Captured Err ---------------------------------

</system-err><system-out>--------------------------------- Captured Log ---------------------------------

--------------------------------- Captured Out ---------------------------------

</system-out><system-err>--------------------------------- Captured Err ---------------------------------

</system-err></testcase><testcase classname="tests.test_cart" name="test_round" time="0.000"><skipped type="pytest.xfail" message="known bug" /><system-out>--------------------------------- Captured Log ---------------------------------

--------------------------------- Captured Out ---------------------------------

</system-out><system-err>--------------------------------- Captured Err ---------------------------------

</system-err></testcase><testcase classname="tests.test_cart.TestStock.TestLeft" name="test_item[green tea]" time="0.001"><system-out>--------------------------------- Captured Log ---------------------------------

--------------------------------- Captured Out ---------------------------------

</system-out><system-err>--------------------------------- Captured Err ---------------------------------

</system-err></testcase><testcase classname="tests.test_cart.TestStock.TestLeft" name="test_item[caf\xe9]" time="0.000"><system-out>--------------------------------- Captured Log ---------------------------------

--------------------------------- Captured Out ---------------------------------

</system-out><system-err>--------------------------------- Captured Err ---------------------------------

</system-err></testcase></testsuite></testsuites>