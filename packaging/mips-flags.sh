#!/usr/bin/env bash
# Prints the GOFLAGS of zyre-device for MIPS routers, which have little flash.
# These packages have no hot paths, or spend their time in system calls, so inlining there only takes space.
cold=(
	./cmd/... ./content ./filemq/dirstore ./filemq/memstore ./roster/... ./lease/... ./letters/... ./gossip
	./internal/{boxfile,diagnosis,discovery/...,disk/...,files/mirror,rosterfile,text/...,transport/netif}
	encoding/xml regexp/syntax text/template/... github.com/spf13/... golang.org/x/text/{language,internal/language/...}
)
echo -tags=noswim "$(printf -- '-gcflags=%s=-l ' "${cold[@]}")"
