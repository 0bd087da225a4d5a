<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.lockstep</groupId><artifactId>lockstep</artifactId><version>0.9.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>state</artifactId>
  <name>Lockstep state</name>
  <description>The replicated state machine: znodes, sessions, watches, ACLs, quotas.</description>

  <properties>
    <!-- The slow tests mostly compute, so they keep the optimizing compiler. -->
    <test.workload>${test.blockingClients} -XX:+UseSerialGC ${test.compiler}</test.workload>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.lockstep</groupId><artifactId>wire-compat</artifactId>
      <!-- The door's: a state machine sees records. -->
      <exclusions>
        <exclusion><groupId>org.lockstep</groupId><artifactId>metrics</artifactId></exclusion>
        <exclusion><groupId>io.netty</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>org.slf4j</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
