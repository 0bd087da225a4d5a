<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.lockstep</groupId><artifactId>lockstep</artifactId><version>0.9.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>admin</artifactId>
  <name>Lockstep admin interfaces</name>
  <description>Four-letter words, the admin server and its pages, metrics and JMX.</description>

  <dependencies>
    <dependency><groupId>org.lockstep</groupId><artifactId>config</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>tls</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>metrics</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>log</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>data-directory</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>replica</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>frontend</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>backup</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <resources>
      <resource><directory>src/main/resources</directory><filtering>true</filtering><includes><include>*.properties</include></includes></resource>
      <resource><directory>src/main/resources</directory><excludes><exclude>*.properties</exclude></excludes></resource>
    </resources>
  </build>
</project>
