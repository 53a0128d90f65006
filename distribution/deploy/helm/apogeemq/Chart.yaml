apiVersion: v2
name: apogeemq
description: ApogeeMQ as separate servers. For a new cluster, use the chart apogeemq-nodes
type: application
version: 0.9.0
appVersion: 0.9.0
# For the label with a pod's index.
kubeVersion: ">=1.28.0-0"
