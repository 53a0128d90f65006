topics:
  orders: {queues: 3}
groups:
  billing: {retryMaxTimes: 5}
