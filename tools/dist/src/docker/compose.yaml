# A three-server ensemble on one machine, for trying Lockstep: docker compose up
# Clients connect to localhost:2181,localhost:2182,localhost:2183
x-server: &server
  image: lockstep
  pull_policy: never
  restart: unless-stopped
  healthcheck: {test: [CMD, zkServer.sh, status], interval: 5s}
x-environment: &environment
  ZOO_SERVERS: server.1=zoo1:2888:3888;2181 server.2=zoo2:2888:3888;2181 server.3=zoo3:2888:3888;2181

services:
  zoo1:
    <<: *server
    # Builds the image for all three. Parallel builds of one tag would collide.
    build:
      context: ../..
      dockerfile: src/docker/Dockerfile
    ports: ["2181:2181"]
    environment: {<<: *environment, ZOO_MY_ID: 1}
    volumes: ["data1:/data", "log1:/datalog"]
  zoo2:
    <<: *server
    ports: ["2182:2181"]
    environment: {<<: *environment, ZOO_MY_ID: 2}
    volumes: ["data2:/data", "log2:/datalog"]
  zoo3:
    <<: *server
    ports: ["2183:2181"]
    environment: {<<: *environment, ZOO_MY_ID: 3}
    volumes: ["data3:/data", "log3:/datalog"]

volumes: {data1: , data2: , data3: , log1: , log2: , log3: }
