# The configuration of golangci-lint (v2) for .ci/run. Rules that it can't express are tests in
# internal/suite/tidy.
version: "2"

run:
  build-tags: [interop, long]

linters:
  default: none
  enable: [depguard, errcheck, forbidigo, funlen, gochecknoinits, govet, ineffassign, misspell, revive, staticcheck, unused]
  settings:
    # A package may import only the packages that its rule allows. internal/suite/tidy has further
    # rules for pure packages.
    depguard:
      rules:
        sockets:
          files: ["${base-path}/{beacon,link}/*.go", "!$test"]
          list-mode: strict
          allow:
            - $gostd
            - github.com/go-zeromq/zmq4
            - golang.org/x/net
            - golang.org/x/sys
            - github.com/zyremesh/go-zyre/internal
            - github.com/zyremesh/go-zyre/zre$
            - github.com/zyremesh/go-zyre/curve$
        drivers:
          files: ["${base-path}/{filemq,zyre/internal/relay,zyre}/*.go", "!$test"]
          list-mode: strict
          allow:
            - $gostd
            - github.com/zyremesh/go-zyre/internal
            - github.com/zyremesh/go-zyre/zre$
            - github.com/zyremesh/go-zyre/curve$
            - github.com/zyremesh/go-zyre/node$
            - github.com/zyremesh/go-zyre/gossip$
            - github.com/zyremesh/go-zyre/zyre/internal/relay$
            - github.com/zyremesh/go-zyre/filemq/internal/wire$
            - github.com/zyremesh/go-zyre/filemq/engine$
            - github.com/zyremesh/go-zyre/beacon$
            - github.com/zyremesh/go-zyre/link$
        # A program pays only for the layers that it uses. See the diagram in ARCHITECTURE.md.
        layers-without-calls:
          files: ["${base-path}/{content,zrelog,internal/zrelog}/**", "!$test"]
          deny: [{pkg: github.com/zyremesh/go-zyre/service$, desc: put what layers share into internal}]
        layers-without-files:
          files: ["${base-path}/{service,shared,letters,lease,bridge,roster,zrelog}/**", "!$test"]
          deny:
            - {pkg: github.com/zyremesh/go-zyre/content$, desc: put what layers share into internal}
            - {pkg: github.com/zyremesh/go-zyre/filemq, desc: put what layers share into internal}
        layers-without-logs:
          files: ["${base-path}/{service,shared,letters,lease,bridge,roster,content}/**", "!$test"]
          deny: [{pkg: github.com/zyremesh/go-zyre/zrelog, desc: put what layers share into internal}]
        layers:
          files: ["${base-path}/{service,shared,letters,lease,bridge,roster,content,zrelog}/**", "!$test"]
          deny:
            - {pkg: github.com/zyremesh/go-zyre/shared$, desc: put what layers share into internal}
            - {pkg: github.com/zyremesh/go-zyre/letters$, desc: put what layers share into internal}
            - {pkg: github.com/zyremesh/go-zyre/lease$, desc: put what layers share into internal}
            - {pkg: github.com/zyremesh/go-zyre/bridge$, desc: put what layers share into internal}
            - {pkg: github.com/zyremesh/go-zyre/roster$, desc: put what layers share into internal}
            - {pkg: github.com/zyremesh/go-zyre/chat$, desc: put what layers share into internal}
        # The chat's protocol reaches the mesh through the public packages. The others only store files, fold text, sort, count,
        # wait, or have its name. Package chat, which wraps it, also needs hooks, and is not covered by this rule.
        chat:
          files: ["${base-path}/internal/chat/{talk,attachments,history,model,outbox,people}/*.go", "!$test"]
          list-mode: strict
          allow:
            - $gostd
            - golang.org/x/text
            - github.com/mtibben/confusables
            - github.com/zyremesh/go-zyre/zre$
            - github.com/zyremesh/go-zyre/curve$
            - github.com/zyremesh/go-zyre/zyre$
            - github.com/zyremesh/go-zyre/service$
            - github.com/zyremesh/go-zyre/letters$
            - github.com/zyremesh/go-zyre/internal/bridge/mark$
            - github.com/zyremesh/go-zyre/internal/chat/
            - github.com/zyremesh/go-zyre/internal/base/backoff$
            - github.com/zyremesh/go-zyre/internal/base/clock$
            - github.com/zyremesh/go-zyre/internal/base/disk$
            - github.com/zyremesh/go-zyre/internal/base/disk/appendfile$
            - github.com/zyremesh/go-zyre/internal/letters/boxfile$
            - github.com/zyremesh/go-zyre/internal/base/disk/formats$
            - github.com/zyremesh/go-zyre/internal/base/disk/jsonfile$
            - github.com/zyremesh/go-zyre/internal/base/disk/sqlitefile$
            - github.com/zyremesh/go-zyre/internal/base/disk/tempdir$
            - github.com/zyremesh/go-zyre/internal/base/fairshare$
            - github.com/zyremesh/go-zyre/internal/base/goroutine$
            - github.com/zyremesh/go-zyre/internal/base/naming$
            - github.com/zyremesh/go-zyre/internal/base/order$
            - github.com/zyremesh/go-zyre/internal/zyre/discovery/peerwait$
            - github.com/zyremesh/go-zyre/internal/base/text/usertext$
        # The parts of the library import only what is below them: the core without package zyre, and
        # pure engines. chat and zrelog are built on the layers, and tests may use anything.
        parts:
          files: ["${base-path}/internal/**", "!${base-path}/internal/{chat,zrelog,zyretest,testing,suite,content/filestore}/**", "!$test"]
          list-mode: lax
          allow:
            - github.com/zyremesh/go-zyre/internal/
            - github.com/zyremesh/go-zyre/zre$
            - github.com/zyremesh/go-zyre/curve$
            - github.com/zyremesh/go-zyre/node$
            - github.com/zyremesh/go-zyre/link$
            - github.com/zyremesh/go-zyre/filemq/engine$
          deny: [{pkg: github.com/zyremesh/go-zyre, desc: "pass plain values, or move the code to its user"}]
        # It implements filemq/dirstore.
        filestore:
          files: ["${base-path}/internal/content/filestore/**", "!$test"]
          list-mode: lax
          allow:
            - github.com/zyremesh/go-zyre/internal/base/
            - github.com/zyremesh/go-zyre/internal/content/
            - github.com/zyremesh/go-zyre/internal/hooks$
            - github.com/zyremesh/go-zyre/zre$
            - github.com/zyremesh/go-zyre/curve$
            - github.com/zyremesh/go-zyre/filemq$
            - github.com/zyremesh/go-zyre/filemq/engine$
            - github.com/zyremesh/go-zyre/filemq/memstore$
          deny: [{pkg: github.com/zyremesh/go-zyre, desc: a store knows no node}]
        # The directories of internal are ordered like the public packages: base, then the core, then the layers.
        base:
          files: ["${base-path}/internal/base/**", "!$test"]
          list-mode: lax
          allow:
            - github.com/zyremesh/go-zyre/internal/base/
            - github.com/zyremesh/go-zyre/zre$
            - github.com/zyremesh/go-zyre/curve$
          deny: [{pkg: github.com/zyremesh/go-zyre, desc: a helper in base knows no subsystem}]
        below-zyre:
          files: ["${base-path}/{zre,curve,node,beacon,link,internal/curve,internal/node,internal/link}/**", "${base-path}/gossip/*.go", "!$test"]
          deny: [{pkg: github.com/zyremesh/go-zyre/internal/zyre/, desc: move it to internal/node or internal/link}]
        core:
          files: ["${base-path}/{zre,curve,node,gossip,beacon,link,zyre,internal/curve,internal/node,internal/link,internal/zyre}/**", "!$test"]
          deny:
            - {pkg: github.com/zyremesh/go-zyre/internal/bridge/, desc: the core knows no layer}
            - {pkg: github.com/zyremesh/go-zyre/internal/chat/, desc: the core knows no layer}
            - {pkg: github.com/zyremesh/go-zyre/internal/content/, desc: the core knows no layer}
            - {pkg: github.com/zyremesh/go-zyre/internal/letters/, desc: the core knows no layer}
            - {pkg: github.com/zyremesh/go-zyre/internal/roster/, desc: the core knows no layer}
            - {pkg: github.com/zyremesh/go-zyre/internal/service/, desc: the core knows no layer}
            - {pkg: github.com/zyremesh/go-zyre/internal/shared/, desc: the core knows no layer}
            - {pkg: github.com/zyremesh/go-zyre/internal/zrelog/, desc: the core knows no layer}
        # Flag parsing stays out of the files with an application's logic.
        flags:
          files: ["!${base-path}/cmd/zyre/*.go", "!${base-path}/cmd/internal/{cli,clitest,menu}/*.go", "!**/*cmd/*.go", "!**/{cmd,cmd_*}.go", "!$test"]
          deny: [{pkg: github.com/spf13, desc: "only commands parse flags, in the files cmd*.go"}]
        # Each of these modules may be used in one place only, so that other programs don't include it.
        terminals:
          files: ["!${base-path}/cmd/**", "!$test"]
          deny: [{pkg: charm.land, desc: only applications draw on terminals}]
        databases:
          files: ["!${base-path}/cmd/**", "!**/internal/chat/outbox/*.go", "!**/zrelog/store/**", "!**/letters/*.go", "!**/internal/{letters/boxfile,base/disk/sqlitefile}/*.go", "!$test"]
          deny:
            - {pkg: github.com/zyremesh/go-zyre/internal/base/disk/sqlitefile, desc: it links SQLite}
            - {pkg: github.com/zyremesh/go-zyre/internal/letters/boxfile, desc: it links SQLite}
            - {pkg: modernc.org/sqlite, desc: not every program keeps a database}
            - {pkg: github.com/jackc/pgx, desc: not every program keeps a database}
        bridges:
          files: ["!**/cmd/internal/bridgecmd/*.go", "!**/bridge/*.go", "!$test"]
          deny: [{pkg: github.com/nats-io, desc: use package bridge}]
        mqtt:
          files: ["!**/cmd/internal/mqtt/*.go", "!$test"]
          deny: [{pkg: github.com/eclipse/paho.golang, desc: use cmd/internal/mqtt}]
        metrics:
          files: ["!**/zyre/metrics/*.go", "!**/zrelog/page/*.go", "!$test"]
          deny: [{pkg: github.com/prometheus, desc: use zyre/metrics}]
        swim:
          files: ["!**/gossip/swim/*.go", "!$test"]
          deny: [{pkg: github.com/hashicorp/memberlist, desc: use gossip/swim}]
    errcheck:
      exclude-functions:
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
        - os.Remove
    forbidigo:
      analyze-types: true
      forbid:
        - {pattern: '^time\.Sleep$', msg: "a test waits for the event itself"}
        - {pattern: '^(os\.Exit|log\.(Fatal|Panic).*)$', msg: a library returns an error}
        - {pattern: '^os\.(OpenFile|Create|WriteFile|Truncate|Mkdir|MkdirAll|OpenRoot|Remove|RemoveAll|Rename|Link|Chmod|Chtimes)$', msg: "use disk.OS, which follows no received link"}
        - {pattern: ^panic$, msg: "only for a bug of ours, with \"invariant: …\""}
    funlen: {lines: 70, statements: -1}
    misspell: {ignore-rules: [mosquitto]} # the MQTT broker
    revive:
      rules:
        - {name: exported}
        - {name: package-comments}
        - {name: package-naming}
        - {name: file-length-limit, arguments: [{max: 600}]}
    staticcheck:
      checks: [all, -QF*, -ST1000, -ST1003, -ST1016, -ST1020, -ST1021, -ST1022]

  exclusions:
    rules:
      - {linters: [errcheck], path: _test\.go}
      - {linters: [errcheck], text: 'Close. is not checked'}
      # Node.Shutdown logs the errors of its layers, so an example may defer it.
      - {linters: [errcheck], path: ^examples/, text: 'node\.Shutdown. is not checked'}
      # hooks.Of reaches an embedded hooks.Slot through its unexported method, which the linter misses.
      - {linters: [unused], text: '(field|type) [a-z]+Hooks is unused'}
      - {linters: [forbidigo], path-except: _test\.go, text: time\.Sleep}
      - {linters: [forbidigo], path: '^(cmd/zyre[^/]*|cmd/internal/(cli|clitest|menu)|internal/ci|docs|examples|interop)/|/play/|_test\.go', text: library|invariant}
      # In a simulation, sleeping is exact and takes no time.
      - {linters: [forbidigo], path: '^(zyretest|internal/(suite/(lossy|soak)|base/virtual))/|simulated_test\.go', text: time\.Sleep}
      - {linters: [forbidigo], source: 'invariant: '}
      # These are not part of a command, implement disk.OS or its guard, or apply the guard's rule themselves.
      - linters: [forbidigo]
        text: received link
        path: '^(docs|examples|interop|zyretest|cmd/internal/(clitest|suite)|internal/(ci|suite|testing|content/(fileguard|filestore)))/|^internal/base/disk/(tempdir/)?\w+\.go$|_test\.go'
      # These only read, or write to /proc, /dev or a private mount.
      - linters: [forbidigo]
        text: received link
        path: '^cmd/internal/(mirror/read|publish/(boundary|lease_linux)|execute/system_linux|testercmd/apptest/(disk|image|inject|names|sandbox)_linux)\.go$'
      # These programs execute themselves as a helper process, which must take over before main or TestMain.
      - linters: [gochecknoinits]
        path: '^(cmd/internal/(execute/guard_(unix|windows)|testercmd/apptest/sandbox_linux)|beacon/netlink_linux_test)\.go$'
      # http.DefaultTransport must be wrapped before any goroutine can use it.
      - {linters: [gochecknoinits], path: '^zyretest/real_sockets\.go$'}
      # ZeroMQ's CURVE needs these.
      - {linters: [staticcheck], path: ^curve/, text: 'x/crypto/(poly1305|salsa20/salsa) is deprecated'}

formatters:
  enable: [gofmt]

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
