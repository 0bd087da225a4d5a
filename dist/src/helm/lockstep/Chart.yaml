apiVersion: v2
name: lockstep
description: A Lockstep ensemble, a drop-in replacement for Apache ZooKeeper
type: application
version: 0.1.0-SNAPSHOT
appVersion: 0.1.0-SNAPSHOT
kubeVersion: ">=1.25.0-0"
