version: "2"

run:
  # The tested variant: the whole program with Fyne's test driver.
  build-tags: [ci, migrated_fynedo]
  timeout: 15m # A cold cache compiles all dependencies first.
  allow-serial-runners: true # A second run waits for the first.
  relative-path-mode: gomod

issues:
  # Report every finding.
  max-issues-per-linter: 0
  max-same-issues: 0

formatters:
  enable: [gofumpt]
  settings:
    gofumpt:
      module-path: hearth

linters:
  default: none
  enable:
    # Bugs.
    - asasalint
    - bidichk
    - bodyclose
    - copyloopvar
    - durationcheck
    - errcheck
    - errorlint
    - fatcontext
    - gocheckcompilerdirectives
    - gocritic
    - gosec
    - govet
    - ineffassign
    - makezero
    - mirror
    - nilerr
    - nilnesserr
    - noctx
    - nosprintfhostport
    - predeclared
    - reassign
    - staticcheck
    - wastedassign
    # Unused code.
    - unconvert
    - unparam
    - unused
    # Style.
    - dupword
    - godox
    - intrange
    - misspell
    - modernize
    - nakedret
    - nolintlint
    - revive
    - sloglint
    - usestdlibvars
    - usetesting
    # Architecture.
    - depguard
    - forbidigo

  settings:
    misspell:
      ignore-rules: [mosquitto] # the MQTT broker
    dupword:
      comments-only: true
    errcheck:
      # These fail only when the terminal or the peer is gone.
      exclude-functions:
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
        - (io.Closer).Close
        - (net.Conn).Close
        - (net.Listener).Close
        - (net.PacketConn).Close
        - (*net.conn).Close
        - (*golang.org/x/net/ipv4.PacketConn).Close
        - (*golang.org/x/net/ipv6.PacketConn).Close
    gocritic:
      enabled-tags: [diagnostic, style]
      disabled-checks:
        - importShadow # A parameter called url or color reads better than any other name.
        - paramTypeCombine # Parameters of one type may be unrelated.
        - truncateCmp # Bounds are checked on input.
        - regexpSimplify # The longer form is often clearer.
        - unnamedResult # Result types are usually clear enough.
        - whyNoLint # nolintlint asks for the reason already.
    gosec:
      # G104: errcheck covers it. G115: bounds are checked on input. G304, G703,
      # G704: paths and the display address come from the local user. G705: client
      # data is never served as HTML.
      excludes: [G104, G115, G304, G703, G704, G705]
    govet:
      enable-all: true
      disable:
        - fieldalignment # Fields are ordered for readers.
        - shadow # Shadowing err is idiomatic.
    nolintlint:
      require-explanation: true
      require-specific: true
    revive:
      rules:
        - name: blank-imports
        - name: context-as-argument
        - name: context-keys-type
        - name: dot-imports
        - name: early-return
        - name: empty-block
        - name: error-naming
        - name: error-return
        - name: error-strings
        - name: exported
        - name: increment-decrement
        - name: indent-error-flow
        - name: package-comments
        - name: range
        - name: receiver-naming
        - name: redefines-builtin-id
        - name: superfluous-else
        - name: time-naming
        - name: unexported-return
        - name: unreachable-code
        - name: unused-parameter
        - name: use-any
        - name: var-declaration
        - name: var-naming
    sloglint:
      static-msg: true
      key-naming-case: snake
    staticcheck:
      # QF1008: naming an embedded field can be clearer.
      checks: [all, -QF1008]
    forbidigo:
      analyze-types: true
      exclude-godoc-examples: false
      forbid:
        - pattern: ^print(ln)?$
        - pattern: ^fmt\.Print
          msg: Only the program prints; libraries return values.
        - pattern: ^(os\.Exit|log\.Fatal|syscall\.Exit)
          msg: Only the program exits; libraries return errors.
        - pattern: ^time\.(After|AfterFunc|NewTicker|NewTimer|Now|Since|Sleep|Tick|Until)$
          msg: Package protocol must not use the clock.
        - pattern: ^widget\.New(Button|ButtonWithIcon|Check|Select)$
          msg: Use the panic-safe constructor in package widgets.
        - pattern: ^fyne\.NewMenuItem$
          msg: Use the panic-safe constructor in package widgets.
        - pattern: ^container\.New$
          msg: Use the panic-safe constructor in package widgets.
        - pattern: ^testing\.\w+\.Skip
          msg: Skip through package needtest, so that CI cannot lose the test.
        - pattern: ^http\.([A-RT-Za-z]|S[^t]|St[^a])
          msg: Package protocol may use only HTTP status codes.

    # Imports point inward; ARCHITECTURE.md has the diagram. The longest prefix
    # wins, and $ marks an exact match. Tests may import any layer.
    depguard:
      rules:
        everywhere:
          list-mode: lax
          deny: [{pkg: io/ioutil$}, {pkg: math/rand$}, {pkg: github.com/stretchr/testify}]
        cheap-keys-only-in-tests:
          list-mode: lax
          files: ["!$test", "!**/uitest/**"]
          deny: [{pkg: hearth/internal/testutil/fasttest}]
        house-not-in-program:
          list-mode: lax
          files: ["!$test", "!**/uitest/**", "!${config-path}/bench/**", "!${config-path}/scripts/**"]
          deny: [{pkg: hearth/relay/relaytest/housetest}]
        fyne-only-in-ui:
          list-mode: lax
          files: ["!${config-path}/ui/**"]
          deny: [{pkg: fyne.io}]
        sql-only-in-store:
          list-mode: lax
          files: ["!${config-path}/relay/store/sqlite/**", "!${config-path}/app/internal/folders/foldersync/index*.go", "!${config-path}/relay/client/internal/state/**", "!$test"]
          deny: [{pkg: database/sql}, {pkg: modernc.org/sqlite}, {pkg: zombiezen.com/go/sqlite}]
        s3-only-in-bucket:
          list-mode: lax
          files: ["!${config-path}/internal/bucket/**", "!$test"]
          deny: [{pkg: github.com/minio}]
        reflection-only-in-generator:
          list-mode: lax
          files: ["!${config-path}/relay/automation/schemas/generate/**"]
          deny: [{pkg: github.com/invopop/jsonschema}]
        leaves:
          list-mode: lax
          files: ["${config-path}/assets/**", "${config-path}/discovery/**", "${config-path}/internal/bucket/**", "${config-path}/internal/e2e/**", "${config-path}/internal/manual/**", "${config-path}/internal/retention/**", "${config-path}/internal/series/**", "${config-path}/internal/testutil/**", "${config-path}/internal/base/durable/**", "${config-path}/relay/guard/**", "${config-path}/relay/automation/rules/**", "!**/housetest/**", "!$test"]
          allow: [hearth/internal]
          deny: [{pkg: hearth}]
        base:
          list-mode: lax
          files: ["${config-path}/internal/base/**", "!$test"]
          allow: [hearth/internal/base]
          deny: [{pkg: hearth}]
        data:
          list-mode: lax
          files: ["${config-path}/internal/data/**", "!$test"]
          allow: [hearth/internal/base, hearth/internal/data, hearth/relay/admin$, hearth/internal/base/durable$]
          deny: [{pkg: hearth}]
        connect:
          list-mode: lax
          files: ["${config-path}/internal/connect/**", "!$test"]
          allow: [hearth/internal/base, hearth/internal/connect, hearth/discovery$]
          deny: [{pkg: hearth}]
        automation:
          list-mode: lax
          files: ["${config-path}/relay/automation/rules/**", "!$test"]
          allow: [hearth/relay/automation/rules, hearth/internal/base, hearth/internal/series$]
          deny: [{pkg: hearth}]
        admin:
          list-mode: lax
          files: ["${config-path}/relay/admin/**", "!$test"]
          allow: [hearth/relay/admin, hearth/relay/automation/rules, hearth/internal/base, hearth/internal/connect, hearth/internal/data, hearth/internal/retention$, hearth/internal/series$, hearth/relay/admin$, hearth/relay/admin/render$, hearth/relay/protocol$, hearth/relay/store$]
          deny: [{pkg: hearth}]
        owner-interface:
          list-mode: lax
          files: ["${config-path}/relay/admin/*.go", "!$test"]
          allow: [hearth/internal/retention$, hearth/internal/series$, hearth/relay/admin$, hearth/relay/protocol$]
          deny: [{pkg: hearth}]
        no-net-or-os:
          list-mode: lax
          files: ["${config-path}/relay/admin/*.go", "${config-path}/relay/browse/**", "!$test"]
          deny: [{pkg: net}, {pkg: os}]
        pure:
          list-mode: lax
          files: ["${config-path}/relay/protocol/**", "${config-path}/relay/admin/**", "!$test"]
          allow: [hearth/internal, hearth/relay/protocol$]
          deny: [{pkg: hearth}, {pkg: io/fs}, {pkg: net$}, {pkg: os}, {pkg: syscall}]
        storage:
          list-mode: lax
          files: ["${config-path}/relay/store/**", "${config-path}/relay/access/**", "${config-path}/relay/store/archive/**", "${config-path}/relay/backup/**", "${config-path}/relay/store/**", "!$test", "!**/sqlitetest/**"]
          allow: [hearth/internal, hearth/relay/store/archive$, hearth/internal/base/durable$, hearth/relay/store/blobstore$, hearth/relay/protocol$, hearth/relay/store$]
          deny: [{pkg: hearth}]
        services:
          list-mode: lax
          files: ["${config-path}/relay/automation/**", "${config-path}/relay/streamhttp/**", "${config-path}/relay/adminhttp/**", "!$test"]
          allow: [hearth/internal, hearth/relay/access$, hearth/relay/admin$, hearth/relay/admin/render$, hearth/relay/guard$, hearth/relay/store/blobstore$, hearth/relay/httpkit$, hearth/relay/automation/outbox$, hearth/relay/store$, hearth/relay/protocol$, hearth/relay/automation, hearth/relay/store$]
          deny: [{pkg: hearth}]
        transport-free:
          list-mode: lax
          files: ["${config-path}/relay/store/**", "${config-path}/relay/admin/**", "${config-path}/relay/automation/*.go", "${config-path}/relay/automation/engine/**", "!$test"]
          deny: [{pkg: net/http}, {pkg: hearth/relay/automation/eventhttp}, {pkg: hearth/relay/automation/eventmcp}]
        relay:
          list-mode: lax
          files: ["${config-path}/relay/**", "!${config-path}/relay/client/**", "!$test"]
          allow: [hearth/internal, hearth/relay]
          deny: [{pkg: hearth}]
        client:
          list-mode: lax
          files: ["${config-path}/relay/client/**", "!$test"]
          allow: [hearth/internal, hearth/discovery$, hearth/relay/client, hearth/internal/base/durable$, hearth/relay/protocol$]
          deny: [{pkg: hearth}]
        ui:
          list-mode: lax
          files: ["${config-path}/ui/**", "!$test", "!**/uitest/**"]
          allow: [hearth/internal, hearth/assets$, hearth/ui, hearth/relay/admin$, hearth/relay/admin/render$, hearth/internal/base/durable$]
          deny: [{pkg: hearth}, {pkg: net/http}, {pkg: github.com/fxamacker/cbor}]
        commands:
          list-mode: lax
          files: ["${config-path}/app/internal/commands/**", "!$test"]
          deny: [{pkg: hearth/app/internal/desktop}, {pkg: hearth/ui}]
        folders:
          list-mode: lax
          files: ["${config-path}/app/internal/folders/**", "!$test"]
          deny: [{pkg: hearth/app/internal/commands}, {pkg: hearth/app/internal/desktop}, {pkg: hearth/ui}]
        link-and-server:
          list-mode: lax
          files: ["${config-path}/app/internal/link/**", "${config-path}/app/internal/server/**", "!$test"]
          deny: [{pkg: hearth/app/internal/commands}, {pkg: hearth/app/internal/desktop}, {pkg: hearth/app/internal/folders}, {pkg: hearth/ui}]
        folder-engine:
          list-mode: lax
          files: ["${config-path}/app/internal/folders/foldersync/**", "!$test"]
          deny: [{pkg: hearth/app/internal/link}, {pkg: hearth/app/internal/attach}, {pkg: hearth/relay/adminhttp}]
        bench:
          list-mode: lax
          files: ["${config-path}/bench/**", "!$test"]
          allow: [hearth/bench/internal/measure$, hearth/relay/relaytest/housetest$, hearth/relay/protocol$]
          deny: [{pkg: hearth}]

  exclusions:
    generated: strict
    rules:
      - linters: [forbidigo]
        path-except: ^relay/protocol/
        text: Package protocol
      - linters: [forbidigo]
        path: ^ui/internal/widgets/recover(draw)?\.go$|_test\.go$
        text: Use the panic-safe
      - linters: [forbidigo]
        path: ^(app|bench|internal/manual/generate|relay/client/example|relay/client/internal/interop/reader|relay/automation/schemas/generate|scripts/internal)/|_test\.go$
        text: Only the program
      # A test of compatibility skips the releases that lack its feature.
      - linters: [forbidigo]
        path: ^internal/(testutil/needtest|e2e/compat)/
        text: Skip through
      # Deferred closes are for read-only use.
      - linters: [errcheck]
        source: ^\s*defer .*\.Close\(\)
      # System call types differ between platforms.
      - linters: [unconvert]
        path: _unix\.go$
      # These calls return at once or have a timeout.
      - linters: [noctx]
        text: net\.(Listen|DialTimeout) must not be called
      # Benchmarks run the programs named in their flags and dial only loopback.
      - linters: [gosec]
        path: ^bench/
        text: G204
      - linters: [noctx]
        path: ^bench/
        text: net\.Dial must not be called
      # Test helpers start programs.
      - linters: [gosec, noctx]
        path: ^(app/internal/apptest|internal/testutil/mounttest)/
        text: G204|exec\.Command
      # mDNS jitter needs no cryptographic randomness.
      - linters: [gosec]
        path: ^discovery/
        text: G404
      # Tests may ignore errors, and their helpers close response bodies.
      - linters: [bodyclose, errcheck, gosec, noctx]
        path: _test\.go$
      - linters: [gocritic]
        path: _test\.go$
        text: deferInLoop
