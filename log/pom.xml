<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.lockstep</groupId><artifactId>lockstep</artifactId><version>0.9.0</version></parent>
  <artifactId>log</artifactId>
  <name>Lockstep log</name>
  <description>The ordered log and view records.</description>

  <properties>
    <!-- The slow tests mostly compute, so they keep the optimizing compiler. -->
    <test.workload>${test.blockingClients} -XX:+UseSerialGC ${test.compiler}</test.workload>
  </properties>

  <dependencies>
    <dependency><groupId>org.lockstep</groupId><artifactId>fsync-policy</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>metrics</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>data-files</artifactId></dependency>
    <dependency>
      <groupId>org.lockstep</groupId><artifactId>ensemble</artifactId>
      <exclusions><exclusion><groupId>io.netty</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.lmdbjava</groupId><artifactId>lmdbjava</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions><execution><goals><goal>test-jar</goal></goals></execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
