<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.lockstep</groupId><artifactId>lockstep</artifactId><version>0.9.0</version></parent>
  <artifactId>rdma</artifactId>
  <name>Lockstep RDMA</name>
  <description>The ring and the shared state table over RDMA, and the bridge between DiSNI and the system's verbs.</description>

  <properties>
    <!-- With "required" the build fails if the bridge cannot be built. Releases are built that way. -->
    <rdma.bridge>optional</rdma.bridge>
  </properties>

  <dependencies>
    <dependency><groupId>org.lockstep</groupId><artifactId>ensemble</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-all</artifactId></dependency>
    <dependency><groupId>com.ibm.disni</groupId><artifactId>disni</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <!-- The core with a driver, over whatever transport. -->
    <dependency><groupId>org.lockstep</groupId><artifactId>ensemble</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <!-- Runs the tests that need a device, inside the guest. -->
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <resources>
      <resource><directory>src/main/resources</directory></resource>
      <!-- The bridge, if native/build.sh could build it. -->
      <resource><directory>native/build</directory><targetPath>org/lockstep/rdma/native</targetPath></resource>
    </resources>
  </build>

  <profiles>
    <profile>
      <id>rdma-bridge</id>
      <activation>
        <os><family>unix</family></os>
        <file><exists>/bin/sh</exists></file>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>bridge</id>
                <phase>generate-resources</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <executable>/bin/sh</executable>
                  <arguments>
                    <argument>${basedir}/native/build.sh</argument>
                    <argument>${java.home}</argument>
                    <argument>${rdma.bridge}</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
