<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.lockstep</groupId><artifactId>lockstep</artifactId><version>0.9.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>replica</artifactId>
  <name>Lockstep replica</name>
  <description>The way of an ordered request through one server. Knows neither sockets nor the disk.</description>

  <properties>
    <test.forks>2</test.forks>
  </properties>

  <dependencies>
    <dependency><groupId>org.lockstep</groupId><artifactId>fsync-policy</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>metrics</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>state</artifactId></dependency>
    <dependency>
      <groupId>org.lockstep</groupId><artifactId>ensemble</artifactId>
      <exclusions><exclusion><groupId>io.netty</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>data-directory</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <!-- What this module runs on is handed in, so that a simulator can hand in its own. -->
            <id>neither-sockets-nor-disk</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <bannedDependencies>
                  <excludes>
                    <exclude>io.netty</exclude>
                    <exclude>org.lmdbjava:*:*:*:compile</exclude>
                    <exclude>org.lmdbjava:*:*:*:runtime</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
