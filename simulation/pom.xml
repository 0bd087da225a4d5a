<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.lockstep</groupId><artifactId>lockstep</artifactId><version>0.9.0</version></parent>

  <artifactId>simulation</artifactId>
  <name>Lockstep simulation</name>
  <description>Tests only: the deterministic simulator of whole servers, and the fuzz targets.</description>

  <properties>
    <!-- The simulator is CPU-bound. With more threads than processors the JIT compiler starves, and seeds take twice as long. -->
    <test.workload>-XX:+UseParallelGC ${test.compiler}</test.workload>
  </properties>

  <dependencies>
    <dependency><groupId>org.lockstep</groupId><artifactId>server</artifactId><scope>test</scope></dependency>
    <!-- For planting bugs. -->
    <dependency><groupId>org.lockstep</groupId><artifactId>ensemble</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-all</artifactId><scope>test</scope></dependency>
  </dependencies>

  <profiles>
    <profile>
      <!-- What looks for new inputs; the kept ones are run without it. fuzz.sh asks for it. -->
      <id>jazzer</id>
      <dependencies>
        <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer</artifactId><version>0.30.0</version><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
