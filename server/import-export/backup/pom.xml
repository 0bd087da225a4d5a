<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.lockstep</groupId><artifactId>lockstep</artifactId><version>0.9.0</version><relativePath>../../../pom.xml</relativePath></parent>

  <artifactId>backup</artifactId>
  <name>Lockstep backup</name>
  <description>Backups, continuous backups, and restores of a whole tree, a subtree or a point in time.</description>

  <dependencies>
    <dependency><groupId>org.lockstep</groupId><artifactId>zookeeper-files</artifactId></dependency>
    <!-- Restores subtrees from the command line. Never on the server's class path. -->
    <dependency><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
