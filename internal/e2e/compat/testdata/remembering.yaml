# The limits fit 150 events before the upgrade and 151 events after it.
rules:
  - name: dedupe
    streams: [house]
    when:
      filter: {kind: on, types: [number]}
      dedupe: {key: [n], within: P1D}
    then: {action: worker}
  - name: count
    streams: [house]
    when:
      filter: {kind: on, types: [number]}
      pattern: {kind: count, at_least: 301, within: P1D}
    then: {action: worker}
  - name: throttle
    streams: [house]
    when:
      filter: {kind: on, types: [number]}
      throttle: {at_most: 151, per: P1D}
    then: {action: worker}
