<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.lockstep</groupId><artifactId>lockstep</artifactId><version>0.9.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>data-directory</artifactId>
  <name>Lockstep data directory</name>
  <description>Creates, opens and repairs the directory that holds the log and the store.</description>

  <properties>
    <!-- The slow tests mostly compute, so they keep the optimizing compiler. -->
    <test.workload>${test.blockingClients} -XX:+UseSerialGC ${test.compiler}</test.workload>
  </properties>

  <dependencies>
    <dependency><groupId>org.lockstep</groupId><artifactId>log</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>store</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>log</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>store</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
