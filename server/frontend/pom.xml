<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.lockstep</groupId><artifactId>lockstep</artifactId><version>0.9.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>frontend</artifactId>
  <name>Lockstep front end</name>
  <description>The request pipeline between the client listener and the replica: sessions, authentication, admission, replies.</description>

  <properties>
    <test.forks>3</test.forks>
  </properties>

  <dependencies>
    <dependency><groupId>org.lockstep</groupId><artifactId>wire-compat</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>auth-provider</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>metrics</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>state</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>ensemble</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>replica</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
