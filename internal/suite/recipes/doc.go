// Package recipes runs the recipes of docs/guide/farm-recipes.md as printed, on three workers, and
// compares their verdicts and merged coverage with a local run.
//
// The package contains only tests. They need git, Python with venv, pytest and coverage, Node with
// npm, and lcov. Run them with .ci/run recipes.
package recipes
