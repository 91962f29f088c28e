# shellcheck shell=bash
# What is not written in Go: the web pages, and the examples in Python and JavaScript.

page_builds=(zrelog/page/dist cmd/internal/chat/web/dist)

# page: the sources in web/ pass Biome and the type checker, the committed builds match them, and the browser
# tests pass in Chromium.
step_page() {
	need_npm || return 0
	local dir
	web_script lint
	web_script build
	for dir in "${page_builds[@]}"; do
		diff -rq "$dir" "$scratch/web/$dir" || die "run: make page, and commit $dir"
	done
	need chromium chromium fonts-dejavu-core && need tmux tmux && need unzip unzip || return 0
	interop/page/run.sh
}

# examples: the devices in Python and Node, which step long runs, and the test peers in interop/pyrepeer pass
# their linters and type checkers. Node's crypto module also confirms the test vectors of the record layer.
step_examples() {
	need mypy mypy && need pyflakes3 pyflakes3 && need_npm || return 0
	local python=(examples/devices/sensor.py interop/pyrepeer/*.py)
	mypy --strict --cache-dir /dev/null "${python[@]}"
	pyflakes3 "${python[@]}"
	web_script check-device
	web_script check-records
}

# web_script NAME runs a script of web/package.json in a copy of the tree, because a build rewrites files
# that other steps are compiling.
web_script() {
	if [[ ! -d $scratch/web ]]; then
		copy_tree "$scratch/web"
		npm ci --prefix "$scratch/web/web" --no-progress --loglevel=error
	fi
	npm run --prefix "$scratch/web/web" --silent "$1"
}
