apiVersion: v2
name: apogeemq-nodes
description: A cluster of ApogeeMQ nodes with TLS, access control and automatic failover
type: application
version: 0.9.0
appVersion: 0.9.0
# For the label with a pod's index.
kubeVersion: ">=1.28.0-0"
