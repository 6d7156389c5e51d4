apiVersion: v2
name: raft
description: A service that calls UseRaft, or a cluster of the key-value server raft
type: application
version: 0.2.0
# The pods use the sleep action of preStop, and those of a service count from 1.
kubeVersion: ">=1.30.0-0"
