<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.lockstep</groupId><artifactId>lockstep</artifactId><version>0.9.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>server</artifactId>
  <name>Lockstep server</name>
  <description>Wires the modules into a server process.</description>

  <properties>
    <test.forks>3</test.forks>
  </properties>

  <dependencies>
    <dependency><groupId>org.lockstep</groupId><artifactId>wire-compat</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>auth-provider</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>fsync-policy</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>metrics</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>state</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>ensemble</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>rdma</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>log</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>data-directory</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>zookeeper-files</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>migration</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>backup</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>replica</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>frontend</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>config</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>tls</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>node</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>admin</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <finalName>lockstep-server</finalName>
    <plugins>
      <plugin><artifactId>maven-antrun-plugin</artifactId></plugin>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <!-- This server replaces ZooKeeper: none of its code may be in the server's path. -->
            <id>no-zookeeper</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules><bannedDependencies><excludes><exclude>org.apache.zookeeper</exclude></excludes></bannedDependencies></rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifest>
              <mainClass>org.lockstep.server.Main</mainClass>
              <addClasspath>true</addClasspath>
              <!-- Names each jar twice: it is in lib/ in a clone, and beside this jar in a package. The class archive also
                   needs this fixed order, because that of a directory changes when an image is unpacked elsewhere. -->
              <classpathLayoutType>custom</classpathLayoutType>
              <customClasspathLayout>lib/$${artifact.artifactId}-$${artifact.baseVersion}$${dashClassifier?}.jar $${artifact.artifactId}-$${artifact.baseVersion}$${dashClassifier?}.jar</customClasspathLayout>
            </manifest>
            <manifestEntries>
              <!-- What lmdbjava needs of the JDK, for java -jar; bin/zkEnv.sh carries the same. -->
              <Add-Opens>java.base/java.nio java.base/sun.nio.ch</Add-Opens>
              <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>lib</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
              <overWriteSnapshots>true</overWriteSnapshots>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
