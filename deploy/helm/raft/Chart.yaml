apiVersion: v2
name: raft
description: A cluster of the raft program, a replicated key-value store
type: application
version: 0.1.0
# The pods use the sleep action of preStop.
kubeVersion: ">=1.30.0-0"
