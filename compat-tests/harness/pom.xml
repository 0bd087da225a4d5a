<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.lockstep</groupId><artifactId>lockstep</artifactId><version>0.9.0</version><relativePath>../../pom.xml</relativePath></parent>

  <artifactId>harness</artifactId>
  <name>Lockstep harness</name>
  <description>Starts Lockstep and Apache ZooKeeper servers as processes, for the benchmarks and the compatibility tests.</description>

  <dependencies>
    <dependency><groupId>org.lockstep</groupId><artifactId>server</artifactId></dependency>
    <dependency><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper</artifactId></dependency>
    <!-- Apache ZooKeeper's server needs it, but its pom leaves it to the distribution. -->
    <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><scope>runtime</scope></dependency>
  </dependencies>

  <build>
    <resources>
      <resource><directory>src/main/resources</directory></resource>
      <resource><directory>../../bin</directory><includes><include>jvm.bash</include></includes></resource>
    </resources>
  </build>
</project>
