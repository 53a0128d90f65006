spring.cloud.function.definition: plain;keyed;anonymous
spring.cloud.stream:
  default.content-type: text/plain
  bindings:
    plain-in-0: {destination: stream-plain, group: stream-plain, consumer.max-attempts: 1}
    keyed-in-0: {destination: stream-keyed, group: stream-keyed}
    anonymous-in-0: {destination: stream-anonymous}
    plain-out-0: {destination: stream-plain}
    anonymous-out-0: {destination: stream-anonymous}
    keyed-out-0:
      destination: stream-keyed
      producer: {partition-key-expression: "headers['customer']", partition-count: 6}
  rocketmq:
    binder:
      name-server: ${NAME_SERVERS}
      access-key: ${PROGRAM}
      secret-key: ${PASSWORD}
    bindings:
      plain-in-0.consumer.push.max-reconsume-times: 16
      keyed-in-0.consumer.push.orderly: true
      keyed-out-0.producer.send-message-hook: placements
