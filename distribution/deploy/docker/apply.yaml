# The broker of compose.yaml applies this file at each start. docs/operating/tools.md has the format.
#
# topics:
#   orders: {queues: 8}
# groups:
#   billing: {}
