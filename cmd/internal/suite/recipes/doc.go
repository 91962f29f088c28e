// Package recipes runs the recipes of docs/guide/farm-recipes.md as printed, on two workers, and
// compares their JUnit reports and merged coverage with those of a local run.
//
// The package contains only tests. They need git, gotestsum, Python with venv, setuptools, wheel,
// pytest and coverage, Node with npm, and lcov. Run them with .ci/run recipes.
package recipes
