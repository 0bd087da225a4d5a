zookeeper: {enabled: true, image: ""}
lockstep: {enabled: false, fullnameOverride: zookeeper}
