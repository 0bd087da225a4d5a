<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.lockstep</groupId><artifactId>lockstep</artifactId><version>0.1.0-SNAPSHOT</version></parent>
  <artifactId>desk-simulator</artifactId>
  <name>Lockstep desk simulator</name>
  <description>No code of the product: the replica's simulator, with the server's own desk before each replica.</description>

  <dependencies>
    <dependency><groupId>org.lockstep</groupId><artifactId>server</artifactId><scope>test</scope></dependency>
    <dependency>
      <!-- It turns all logging off, which the server's own tests could not bear. -->
      <groupId>org.lockstep</groupId><artifactId>replica</artifactId><version>${project.version}</version>
      <type>test-jar</type><scope>test</scope>
    </dependency>
  </dependencies>
</project>
