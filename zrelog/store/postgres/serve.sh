#!/usr/bin/env bash
# Runs a command with a new PostgreSQL server, in a temporary directory:
#
#   zrelog/store/postgres/serve.sh go test ./zrelog/store/postgres
#
# ZYRE_TEST_POSTGRES tells the command how to connect. The server listens only on a socket in
# that directory. Needs Debian's package postgresql, or initdb and postgres in PATH. If root runs
# this, the server runs as user postgres.
set -euo pipefail

PATH=$PATH:$(printf '%s:' /usr/lib/postgresql/*/bin)
command -v initdb >/dev/null || { echo "serve.sh: no initdb: install PostgreSQL" >&2; exit 1; }

dir=$(mktemp -d)
as() { "$@"; }
if [[ $(id -u) == 0 ]]; then
	chown postgres "$dir" # mktemp creates a directory that only its owner can read
	as() { setpriv --reuid=postgres --regid=postgres --clear-groups -- "$@"; }
fi
cd "$dir" # a directory that the server's user may read
as initdb -D "$dir/data" -U zyre -A trust -E UTF8 --locale=C.UTF-8 >"$dir/initdb.log" || { cat "$dir/initdb.log" >&2; exit 1; }
trap 'as pg_ctl -D "$dir/data" -m fast -w stop >/dev/null 2>&1 || true; rm -rf "$dir"' EXIT
as pg_ctl -D "$dir/data" -l "$dir/log" -w start -o "-c listen_addresses= -c unix_socket_directories=$dir -c fsync=off" >/dev/null ||
	{ cat "$dir/log" >&2; exit 1; }
cd "$OLDPWD"
export ZYRE_TEST_POSTGRES="host=$dir user=zyre dbname=postgres"
"$@"
