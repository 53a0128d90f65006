# For 'mqadmin apply -f'. Queues and quotas count on each replica set.
# To create a user, add its passwordFile or passwordEnv.
settings:
  cleanFileForciblyEnable: false
  maxMessageSize: 3500
  transactionCheckInterval: 1000
  transactionCheckMax: 100
  transactionTimeOut: 1000
topics:
  Orders:
    queues: 1
groups: {}
users: {}
