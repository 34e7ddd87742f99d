name: ring
streams: [porch]
when: {filter: {kind: on, types: [bell.rang]}}
then: {action: notify, params: {title: Doorbell, text: Someone is at the door.}}
