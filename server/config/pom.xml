<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.lockstep</groupId><artifactId>lockstep</artifactId><version>0.9.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>config</artifactId>
  <name>Lockstep configuration</name>
  <description>Reads and checks zoo.cfg and the files that it names.</description>

  <dependencies>
    <dependency><groupId>org.lockstep</groupId><artifactId>wire-compat</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>fsync-policy</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>ensemble</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>rdma</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>frontend</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
