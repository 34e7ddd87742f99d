# Alert the on-call person when a service fails or stops sending heartbeats.
name: service in trouble
description: Three severe errors of one service within a minute.
streams: [oncall]
when:
  filter:
    kind: all
    of:
      - {kind: on, types: [service.error]}
      - {kind: where, field: severity, op: ge, value: 7}
  pattern: {kind: count, at_least: 3, within: PT1M}
scope: {fields: [service]}
then:
  action: webhook
  params:
    url: http://127.0.0.1:18099/page
    body:
      service: "{{ scope.service }}"
      errors: "{{ size(events) }}"
      text: "{{ scope.service }} is in trouble: {{ event.message }}"
retry: {max_attempts: 5, backoff: PT1S}
---
name: service is silent
description: A service sent no heartbeat for 30 seconds.
streams: [oncall]
when:
  filter: {kind: on, types: [service.alive]}
  pattern: {kind: absence, within: PT30S}
scope: {fields: [service]}
then:
  action: notify
  params:
    title: "{{ scope.service }} is silent"
    text: No heartbeat for 30 seconds.
---
name: nobody was reached
description: A page failed permanently.
streams: [oncall]
when:
  filter:
    kind: all
    of:
      - {kind: on, types: [run_dead_lettered]}
      - {kind: where, field: rule, op: eq, value: service in trouble}
then:
  action: notify
  params:
    title: Nobody was reached
    text: "{{ event.error }}. After fixing the cause, run: hearth runs retry {{ event.run_id }}"
