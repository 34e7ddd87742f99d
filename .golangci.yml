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
        - pattern: ^testing\.Short$
          msg: Shorten through needtest.Short, so that CI also runs the test in full.
        - pattern: ^http\.([A-RT-Za-z]|S[^t]|St[^a])
          msg: Package protocol may use only HTTP status codes.

    # Imports point down; ARCHITECTURE.md has the diagram. The longest prefix wins, and $ marks
    # an exact match. Tests and their support, in folders whose names end in "test", may import any layer.
    depguard:
      rules:
        # The layers, from the bottom.
        base:
          <<: &only {list-mode: lax, deny: [{pkg: hearth}]}
          files: ["${config-path}/internal/base/**", "!$test", "!**/*test/**"]
          allow: [hearth/internal/base]
        internal:
          <<: *only
          files: ["${config-path}/internal/**", "${config-path}/assets/**", "!$test", "!**/*test/**"]
          allow: [hearth/internal]
        discovery-protocol:
          <<: *only
          files: ["${config-path}/discovery/**", "${config-path}/relay/protocol/**", "!$test", "!**/*test/**"]
          allow: [hearth/internal, hearth/discovery]
        admin-guard:
          <<: *only
          files: ["${config-path}/relay/admin/**", "${config-path}/relay/guard/**", "!$test", "!**/*test/**"]
          allow: [hearth/internal, hearth/relay/protocol, hearth/relay/admin$, hearth/relay/admin/]
        client:
          <<: *only
          files: ["${config-path}/relay/client/**", "!$test", "!**/*test/**"]
          allow: [hearth/internal, hearth/discovery, hearth/relay/protocol, hearth/relay/client]
        store-datafolder:
          <<: *only
          files: ["${config-path}/relay/store/**", "${config-path}/relay/datafolder/**", "!$test", "!**/*test/**"]
          allow: [hearth/internal, hearth/relay/protocol, hearth/relay/admin$, hearth/relay/admin/, hearth/relay/store]
        access-backup-browse:
          <<: *only
          files: ["${config-path}/relay/access/**", "${config-path}/relay/backup/**", "${config-path}/relay/browse/**", "!$test", "!**/*test/**"]
          allow: [hearth/internal, hearth/relay/protocol, hearth/relay/admin$, hearth/relay/admin/, hearth/relay/store, hearth/relay/datafolder, hearth/relay/access, hearth/relay/backup]
        httpkit:
          <<: *only
          files: ["${config-path}/relay/httpkit/**", "!$test", "!**/*test/**"]
          allow: [hearth/internal, hearth/relay/protocol, hearth/relay/guard, hearth/relay/access]
        apis:
          <<: *only
          files: ["${config-path}/relay/automation/**", "${config-path}/relay/streamhttp/**", "${config-path}/relay/adminhttp/**", "${config-path}/relay/sharing/**", "!$test", "!**/*test/**"]
          allow: [hearth/internal, hearth/relay/protocol, hearth/relay/admin$, hearth/relay/admin/, hearth/relay/guard, hearth/relay/store, hearth/relay/datafolder, hearth/relay/access, hearth/relay/httpkit, hearth/relay/automation]
        maintenance-systemevents:
          <<: *only
          files: ["${config-path}/relay/maintenance/**", "${config-path}/relay/systemevents/**", "!$test", "!**/*test/**"]
          allow: [hearth/internal, hearth/relay/protocol, hearth/relay/admin$, hearth/relay/admin/, hearth/relay/store, hearth/relay/datafolder, hearth/relay/access, hearth/relay/backup, hearth/relay/automation]
        telemetry-adminservice:
          list-mode: lax
          files: ["${config-path}/relay/telemetry/**", "${config-path}/relay/adminservice/**", "!$test", "!**/*test/**"]
          deny: [{pkg: hearth/relay$}, {pkg: hearth/relay/adminservice}]
        relay:
          list-mode: lax
          files: ["${config-path}/relay/**", "!$test", "!**/*test/**"]
          deny: [{pkg: hearth/app}, {pkg: hearth/ui}]
        ui:
          <<: *only
          files: ["${config-path}/ui/**", "!$test", "!**/*test/**"]
          allow: [hearth/internal, hearth/relay/protocol, hearth/relay/admin$, hearth/relay/admin/, hearth/discovery/locate, hearth/assets, hearth/ui, hearth/relay/store$, hearth/relay/browse, hearth/relay/backup/recovery, hearth/relay/automation/rules, hearth/relay/automation/sender]
        commands:
          list-mode: lax
          files: ["${config-path}/app/internal/commands/**", "!$test", "!**/*test/**"]
          deny: [{pkg: hearth/ui}, {pkg: hearth/app/internal/desktop}]
        folders:
          list-mode: lax
          files: ["${config-path}/app/internal/folders/**", "!$test", "!**/*test/**"]
          deny: [{pkg: hearth/ui}, {pkg: hearth/app/internal/desktop}, {pkg: hearth/app/internal/commands}]
        link-server:
          list-mode: lax
          files: ["${config-path}/app/internal/link/**", "${config-path}/app/internal/server/**", "!$test", "!**/*test/**"]
          deny: [{pkg: hearth/ui}, {pkg: hearth/app/internal/desktop}, {pkg: hearth/app/internal/commands}, {pkg: hearth/app/internal/folders}]
        foldersync:
          list-mode: lax
          files: ["${config-path}/app/internal/folders/foldersync/**", "!$test", "!**/*test/**"]
          deny: [{pkg: hearth/app/internal/link}, {pkg: hearth/app/internal/attach}, {pkg: hearth/relay/adminhttp}]

        # Libraries and test support stay in their places.
        everywhere:
          list-mode: lax
          deny: [{pkg: io/ioutil$}, {pkg: math/rand$}, {pkg: github.com/stretchr/testify}]
        test-support:
          list-mode: lax
          files: ["!${config-path}/bench/**", "!${config-path}/scripts/**", "!$test", "!**/*test/**"]
          deny: [{pkg: hearth/internal/testutil}, {pkg: hearth/relay/relaytest}]
        fyne:
          list-mode: lax
          files: ["!${config-path}/ui/**"]
          deny: [{pkg: fyne.io}]
        sql:
          list-mode: lax
          files: ["!${config-path}/relay/store/sqlite/**", "!${config-path}/app/internal/folders/foldersync/index*.go", "!${config-path}/relay/client/internal/state/**", "!$test", "!**/*test/**"]
          deny: [{pkg: database/sql}, {pkg: modernc.org/sqlite}, {pkg: zombiezen.com/go/sqlite}]
        s3:
          list-mode: lax
          files: ["!${config-path}/internal/bucket/**", "!$test", "!**/*test/**"]
          deny: [{pkg: github.com/minio}]
        schema-reflection:
          list-mode: lax
          files: ["!${config-path}/relay/automation/schemas/generate/**"]
          deny: [{pkg: github.com/invopop/jsonschema}]
        no-io:
          list-mode: lax
          files: ["${config-path}/relay/protocol/**", "${config-path}/relay/admin/*.go", "${config-path}/relay/admin/computer/**", "${config-path}/relay/browse/**", "!$test", "!**/*test/**"]
          deny: [{pkg: net$}, {pkg: os}, {pkg: syscall}]
        no-http:
          list-mode: lax
          files: ["${config-path}/ui/**", "${config-path}/relay/store/**", "${config-path}/relay/admin/*.go", "${config-path}/relay/admin/computer/**", "${config-path}/relay/browse/**", "${config-path}/relay/automation/*.go", "${config-path}/relay/automation/engine/**", "!$test", "!**/*test/**"]
          deny: [{pkg: net/http}, {pkg: hearth/relay/automation/eventhttp}, {pkg: hearth/relay/automation/eventmcp}]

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
      - linters: [forbidigo]
        path: ^internal/testutil/needtest/
        text: Shorten through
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
