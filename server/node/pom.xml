<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.lockstep</groupId><artifactId>lockstep</artifactId><version>0.9.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>node</artifactId>
  <name>Lockstep node</name>
  <description>Opens, repairs and reopens one server, and keeps its membership. Clock, storage and network are passed in.</description>

  <dependencies>
    <dependency><groupId>org.lockstep</groupId><artifactId>wire-compat</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>fsync-policy</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>metrics</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>state</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>ensemble</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>replica</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>frontend</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>config</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
