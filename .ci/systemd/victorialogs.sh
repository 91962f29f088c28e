#!/usr/bin/env bash
# Answers one HTTP request of ship-log on standard input, in place of VictoriaLogs. It keeps the lines in /run/shipped.
set -eu
read -r _ path _
while read -r name value && [[ $name != $'\r' ]]; do
	case $name in
	Content-Length:) length=${value%$'\r'} ;;
	Expect:) printf 'HTTP/1.1 100 Continue\r\n\r\n' ;;
	esac
done
body=$(head -c "$length")
touch /run/shipped
[[ $path != /insert/* ]] || echo "$body" >>/run/shipped
printf 'HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n'
if [[ $body =~ ^query=.*%22([0-9a-f]+)%22 ]]; then
	sed -n "s/^{\"shipment\":\"${BASH_REMATCH[1]}\",\"shipment_line\":\([0-9]*\),.*/{\"shipment_line\":\"\1\"}/p" /run/shipped
fi
