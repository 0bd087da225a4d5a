<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.lockstep</groupId><artifactId>lockstep</artifactId><version>0.9.0</version></parent>
  <artifactId>fsync-policy</artifactId>
  <name>Lockstep fsync-policy</name>
  <description>What 'secured' means under each fsync policy.</description>

  <dependencies>
  </dependencies>
</project>
