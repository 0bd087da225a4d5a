<?xml version="1.0" encoding="UTF-8"?>
<!-- A user's project. ConsumerBuildTest copies it, inserts the dependency from docs/getting-started/testing.md, and builds each profile. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>org.example</groupId>
  <artifactId>consumer</artifactId>
  <version>1.0</version>
  <name>consumer with ${setup}</name>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <zookeeper.version>3.9.7</zookeeper.version>
    <slf4j.version>2.0.20</slf4j.version>
    <netty.expected>4.1.</netty.expected>
    <tests>ZooKeeperClientTest</tests>
  </properties>

  <dependencies>
    <!-- First on the class path, so any class that it shares with ZooKeeper's jars would win. -->
    <!-- lockstep-testing -->
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><version>5.13.4</version><scope>test</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><version>${slf4j.version}</version><scope>test</scope></dependency>
  </dependencies>

  <build>
    <directory>target/${setup}</directory>
    <plugins>
      <plugin><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version>
        <configuration><testIncludes><include>**/${tests}.java</include></testIncludes></configuration>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId><version>3.7.0</version>
        <configuration>
          <argLine>-XX:TieredStopAtLevel=1</argLine>
          <systemPropertyVariables>
            <netty.expected>${netty.expected}</netty.expected>
            <org.slf4j.simpleLogger.logFile>${project.build.directory}/test.log</org.slf4j.simpleLogger.logFile>
            <!-- The client uses the project's Netty while the server uses its own. -->
            <zookeeper.clientCnxnSocket>org.apache.zookeeper.ClientCnxnSocketNetty</zookeeper.clientCnxnSocket>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>zookeeper</id>
      <properties><setup>zookeeper</setup></properties>
      <dependencies>
        <dependency><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper</artifactId><version>${zookeeper.version}</version></dependency>
      </dependencies>
    </profile>
    <profile>
      <id>curator</id>
      <properties><setup>curator</setup><tests>*Test</tests></properties>
      <dependencies>
        <dependency><groupId>org.apache.curator</groupId><artifactId>curator-recipes</artifactId><version>5.9.0</version></dependency>
      </dependencies>
    </profile>
    <profile>
      <!-- As under a framework that fixes the versions of common libraries. -->
      <id>netty-bom</id>
      <properties><setup>netty-bom</setup><netty.expected>4.1.115.Final</netty.expected><slf4j.version>1.7.36</slf4j.version></properties>
      <dependencyManagement>
        <dependencies>
          <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.expected}</version><type>pom</type><scope>import</scope></dependency>
        </dependencies>
      </dependencyManagement>
      <dependencies>
        <dependency><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper</artifactId><version>${zookeeper.version}</version></dependency>
        <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId><version>2.9.10</version></dependency>
        <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId><version>3.2.5</version></dependency>
        <dependency><groupId>org.ow2.asm</groupId><artifactId>asm</artifactId><version>4.2</version></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
