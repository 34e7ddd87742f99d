schedules:
  - {name: leap day, cron: "30 2 29 2 *", timezone: Europe/Berlin, streams: [house]}
rules:
  - name: door
    streams: [house]
    when:
      filter: {kind: on, types: [door.opened]}
      pattern: {kind: count, at_least: 2, within: P1D}
    scope: {fields: [door]}
    then: {action: worker, params: {size: 800}}
  - name: quiet
    streams: [house]
    when:
      filter: {kind: on, types: [door.opened]}
      pattern: {kind: absence, within: P1D}
    then: {action: notify, params: {text: No door was opened today.}}
