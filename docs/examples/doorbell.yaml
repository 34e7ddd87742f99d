name: doorbell
when:
  filter: {kind: on, types: [bell.rang]}
then:
  action: notify
  params: {title: Ding dong, text: Someone is at the door.}
