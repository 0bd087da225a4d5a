apiVersion: v2
name: parent
description: An application's chart that migrates from ZooKeeper. kubernetes.sh copies Lockstep's chart into it.
version: 1.0.0
dependencies:
  - {name: lockstep, version: '*', condition: lockstep.enabled}
