# For trying the chart on one machine with 4 GiB of free memory. Don't keep data there that you need.
spreadOverNodes: false
spreadOverZones: none
resources:
  requests: {cpu: 100m, memory: 768Mi}
  limits: {memory: 1536Mi}
storage:
  size: 5Gi
settings:
  # Each of the nine brokers allocates its log file by file.
  mappedFileSizeCommitLog: 64MiB
  maxUnflushedBytes: 16MiB
