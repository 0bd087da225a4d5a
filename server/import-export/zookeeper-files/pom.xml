<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.lockstep</groupId><artifactId>lockstep</artifactId><version>0.9.0</version><relativePath>../../../pom.xml</relativePath></parent>

  <artifactId>zookeeper-files</artifactId>
  <name>Lockstep ZooKeeper files</name>
  <description>Reads and writes Apache ZooKeeper's snapshots and transaction logs; imports and exports a data directory.</description>

  <dependencies>
    <dependency><groupId>org.lockstep</groupId><artifactId>wire-compat</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>state</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>ensemble</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>log</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>data-directory</artifactId></dependency>
    <!-- The encoding of a log position in a stored state. -->
    <dependency><groupId>org.lockstep</groupId><artifactId>replica</artifactId></dependency>
    <!-- The snappy decoder. -->
    <dependency><groupId>io.netty</groupId><artifactId>netty-all</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
