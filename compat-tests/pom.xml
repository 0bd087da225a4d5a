<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.lockstep</groupId><artifactId>lockstep</artifactId><version>0.9.0</version></parent>
  <artifactId>compat-tests</artifactId>
  <name>Lockstep compat-tests</name>
  <description>Real clients, differential runs against Apache ZooKeeper, crash tests.</description>

  <properties>
    <!-- Some of these tests wait for processes, others keep both cores busy. A fixed shuffle lets the two kinds overlap. -->
    <test.forks>3</test.forks>
    <surefire.runOrder>random</surefire.runOrder>
    <surefire.runOrder.random.seed>1</surefire.runOrder.random.seed>
    <!-- InProcessServer raises the level where a test asks for it. -->
    <test.leaks>-Dio.netty.leakDetection.targetRecords=0</test.leaks>
    <pulsar.version>4.2.4</pulsar.version>
    <bookkeeper.version>4.17.3</bookkeeper.version>
  </properties>

  <dependencies>
    <dependency><groupId>org.lockstep</groupId><artifactId>bench</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>cli</artifactId><scope>test</scope></dependency>
    <dependency>
      <groupId>org.apache.curator</groupId><artifactId>curator-recipes</artifactId><scope>test</scope>
      <exclusions>
        <!-- Curator carries the part of Guava that it uses under a package name of its own. -->
        <exclusion><groupId>com.google.guava</groupId><artifactId>guava</artifactId></exclusion>
      </exclusions>
    </dependency>
    <!-- Makes certificates. -->
    <dependency><groupId>io.netty</groupId><artifactId>netty-pkitesting</artifactId><version>${netty.version}</version><scope>test</scope></dependency>
    <!-- What ZooKeeper's admin server needs and its pom leaves to the distribution. -->
    <dependency><groupId>org.eclipse.jetty</groupId><artifactId>jetty-servlet</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><scope>test</scope></dependency>
    <!-- What ZooKeeper's command line needs of its class path and its pom does not name. -->
    <dependency><groupId>commons-cli</groupId><artifactId>commons-cli</artifactId><scope>test</scope></dependency>
    <!--
      Pulsar's metadata store, a client that relies on a persistent watch. Its own dependencies include etcd, RocksDB and other
      versions of Netty and ZooKeeper, and every test server gets this class path. So only what its ZooKeeper store loads is listed.
    -->
    <dependency>
      <groupId>org.apache.pulsar</groupId><artifactId>pulsar-metadata</artifactId><version>${pulsar.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.pulsar</groupId><artifactId>pulsar-common</artifactId><version>${pulsar.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.pulsar</groupId><artifactId>pulsar-client-api</artifactId><version>${pulsar.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.pulsar</groupId><artifactId>pulsar-client-admin-api</artifactId><version>${pulsar.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.bookkeeper</groupId><artifactId>bookkeeper-server</artifactId><version>${bookkeeper.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.bookkeeper</groupId><artifactId>bookkeeper-common</artifactId><version>${bookkeeper.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.bookkeeper.stats</groupId><artifactId>bookkeeper-stats-api</artifactId><version>${bookkeeper.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>33.4.8-jre</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>failureaccess</artifactId><version>1.0.3</version><scope>test</scope></dependency>
    <dependency>
      <groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId><version>3.2.4</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.prometheus</groupId><artifactId>simpleclient</artifactId><version>0.16.0</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.prometheus</groupId><artifactId>simpleclient_caffeine</artifactId><version>0.16.0</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-api</artifactId><version>1.62.0</version><scope>test</scope></dependency>
    <dependency><groupId>org.apache.commons</groupId><artifactId>commons-lang3</artifactId><version>3.19.0</version><scope>test</scope></dependency>
    <dependency><groupId>org.apache.commons</groupId><artifactId>commons-collections4</artifactId><version>4.4</version><scope>test</scope></dependency>
    <dependency><groupId>org.jctools</groupId><artifactId>jctools-core</artifactId><version>4.0.5</version><scope>test</scope></dependency>
    <dependency><groupId>com.fasterxml.jackson.module</groupId><artifactId>jackson-module-parameter-names</artifactId><version>${jackson.version}</version><scope>test</scope></dependency>
    <dependency><groupId>com.fasterxml.jackson.datatype</groupId><artifactId>jackson-datatype-jsr310</artifactId><version>${jackson.version}</version><scope>test</scope></dependency>
    <dependency><groupId>com.fasterxml.jackson.datatype</groupId><artifactId>jackson-datatype-jdk8</artifactId><version>${jackson.version}</version><scope>test</scope></dependency>
    <dependency><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId><version>${jackson.version}</version><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <argLine>${test.processArgs}</argLine>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- They cannot share a class path with the Bouncy Castle that makes certificates. -->
            <id>fips-providers</id>
            <phase>process-test-resources</phase>
            <goals><goal>copy</goal></goals>
            <configuration>
              <outputDirectory>${project.build.directory}/fips</outputDirectory>
              <artifactItems>
                <artifactItem><groupId>org.bouncycastle</groupId><artifactId>bc-fips</artifactId><version>2.1.3</version></artifactItem>
                <artifactItem><groupId>org.bouncycastle</groupId><artifactId>bctls-fips</artifactId><version>2.1.25</version></artifactItem>
                <artifactItem><groupId>org.bouncycastle</groupId><artifactId>bcutil-fips</artifactId><version>2.1.8</version></artifactItem>
              </artifactItems>
            </configuration>
          </execution>
          <execution>
            <!-- Servers whose data is imported in tests; what else they need is on the class path. -->
            <id>old-zookeepers</id>
            <phase>process-test-resources</phase>
            <goals><goal>copy</goal></goals>
            <configuration>
              <outputDirectory>${project.build.directory}/zookeeper</outputDirectory>
              <artifactItems>
                <artifactItem><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper</artifactId><version>3.4.14</version></artifactItem>
                <artifactItem><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper</artifactId><version>3.5.10</version></artifactItem>
                <artifactItem><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper-jute</artifactId><version>3.5.10</version></artifactItem>
                <artifactItem><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper</artifactId><version>3.6.4</version></artifactItem>
                <artifactItem><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper-jute</artifactId><version>3.6.4</version></artifactItem>
                <artifactItem><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper</artifactId><version>3.7.2</version></artifactItem>
                <artifactItem><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper-jute</artifactId><version>3.7.2</version></artifactItem>
                <artifactItem><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper</artifactId><version>3.8.4</version></artifactItem>
                <artifactItem><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper-jute</artifactId><version>3.8.4</version></artifactItem>
                <artifactItem><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper</artifactId><version>3.9.7</version></artifactItem>
                <artifactItem><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper-jute</artifactId><version>3.9.7</version></artifactItem>
                <artifactItem><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper</artifactId><version>3.10.0</version></artifactItem>
                <artifactItem><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper-jute</artifactId><version>3.10.0</version></artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>slow</id>
      <dependencies>
        <dependency>
          <!-- Only for the order: beside the tests on systemd and Podman, these servers would starve. -->
          <groupId>org.lockstep</groupId><artifactId>dist</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
