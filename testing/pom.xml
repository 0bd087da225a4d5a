<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.lockstep</groupId><artifactId>lockstep</artifactId><version>0.1.0-SNAPSHOT</version></parent>
  <artifactId>lockstep-testing</artifactId>
  <name>Lockstep for tests</name>
  <description>Servers in the process of somebody's tests: alone, as an ensemble whose links can be cut, and as Curator's classes.</description>

  <properties>
    <!-- The oldest that users may have: what is built against it runs on the later ones. -->
    <junit.version>5.13.4</junit.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.lockstep</groupId><artifactId>server</artifactId>
      <exclusions>
        <!-- What becomes of log lines is for the user's tests to say. -->
        <exclusion><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></exclusion>
      </exclusions>
    </dependency>
    <!-- Whoever uses the extension has JUnit. -->
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><version>${junit.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <!-- Who tests a client of ZooKeeper has it. -->
    <dependency><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper</artifactId><scope>provided</scope></dependency>
    <dependency>
      <groupId>org.apache.curator</groupId><artifactId>curator-recipes</artifactId><scope>test</scope>
      <exclusions>
        <exclusion><groupId>com.google.guava</groupId><artifactId>guava</artifactId></exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <argLine /> <!-- users' tests run without any flag for the JVM, too -->
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
