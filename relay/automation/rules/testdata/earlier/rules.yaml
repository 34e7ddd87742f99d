# Release 0.13 has installed this file in the stream house. stored.json has what it has stored.
- name: tick without a choice
  when: {filter: {kind: on, types: [tick]}}
  then: {action: webhook, params: {url: "http://127.0.0.1:8080/tick"}}
- name: tick with false
  when: {filter: {kind: on, types: [tick]}}
  then: {action: webhook, params: {url: "http://127.0.0.1:8080/tick-false"}}
  safe_to_repeat: false
- name: tick or button
  when: {filter: {kind: on, types: [tick, button]}}
  then: {action: webhook, params: {url: "http://127.0.0.1:8080/mixed"}}
- name: schedule without a type
  when: {filter: {kind: where, field: schedule, op: eq, value: feed}}
  then: {action: webhook, params: {url: "http://127.0.0.1:8080/named?at={{ event.schedule }}"}}
- name: button
  when: {filter: {kind: on, types: [button]}}
  then: {action: webhook, params: {url: "http://127.0.0.1:8080/proxy"}}
- name: state with false
  when: {filter: {kind: on, types: [door]}, pattern: {kind: state, is: {kind: where, field: open, op: eq, value: true}}}
  then: {action: webhook, params: {url: "http://127.0.0.1:8080/state-false"}}
  safe_to_repeat: false
- name: timer
  when: {filter: {kind: on, types: [door]}, pattern: {kind: absence, within: 1s}}
  then: {action: webhook, params: {url: "http://127.0.0.1:8080/timer"}}
- name: pump
  when: {filter: {kind: on, types: [leak]}, pattern: {kind: state, is: {kind: where, field: state, op: eq, value: "on"}, fire: both}}
  then: {action: webhook, params: {url: "http://127.0.0.1:8080/ok?on={{ active }}"}}
- name: silent
  when: {filter: {kind: on, types: [cellar, attic]}, pattern: {kind: absence, within: 2s}}
  scope: {fields: [type]}
  then: {action: notify}
- name: cold
  when: {filter: {kind: where, field: celsius, op: lt, value: 14}}
  then: {action: notify}
- name: wildcard
  when: {filter: {kind: on, types: ["leak.*"]}}
  then: {action: notify, params: {text: "{{ active }}"}}
