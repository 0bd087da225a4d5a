apiVersion: v2
name: lockstep
description: A Lockstep ensemble, a drop-in replacement for Apache ZooKeeper
type: application
version: 0.9.0
appVersion: 0.9.0
annotations:
  # The build fills this in for the packages.
  commit: unknown
kubeVersion: ">=1.25.0-0"
