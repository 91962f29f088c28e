#!/usr/bin/env bash
# Prints the GOFLAGS of zyre-device for MIPS routers, which have little flash.
# These packages have no hot paths, or spend their time in system calls, so inlining there only takes space.
cold=(
	./cmd/... ./content/... ./filemq ./filemq/memstore ./zyre/internal/relay ./roster/... ./lease/... ./letters/... ./gossip
	./internal/{lease/...,letters/...,roster/...,base/{disk,text}/...,content/{fileguard,filestore,mounts,tree,verdict},link/netif,node/leaves}
	./internal/{zyre/{diagnosis,discovery/...},zrelog/{jsonstring,logwords}}
	encoding/xml regexp/syntax text/template/... github.com/spf13/... golang.org/x/text/{language,internal/language/...}
)
echo -tags=noswim "$(printf -- '-gcflags=%s=-l ' "${cold[@]}")"
