<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.lockstep</groupId><artifactId>lockstep</artifactId><version>0.9.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>cli</artifactId>
  <name>Lockstep cli</name>
  <description>The lockstep command, and the jars of ZooKeeper's own shell. Never on the server's class path.</description>

  <dependencies>
    <dependency><groupId>org.lockstep</groupId><artifactId>server</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>backup</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>migration</artifactId></dependency>
    <dependency><groupId>org.lockstep</groupId><artifactId>zookeeper-files</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper</artifactId></dependency>
    <!-- ZooKeeper's shell needs these two, and ZooKeeper's pom leaves them to the distribution. -->
    <dependency><groupId>org.jline</groupId><artifactId>jline</artifactId></dependency>
    <dependency><groupId>commons-cli</groupId><artifactId>commons-cli</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
  </dependencies>

  <build>
    <finalName>lockstep-cli</finalName>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <!-- Stand-ins for ZooKeeper's main classes; see ZooKeeperJars. The last compilation sets what other modules depend on, so this one is earlier. -->
            <id>mains</id>
            <phase>process-resources</phase>
            <goals><goal>compile</goal></goals>
            <configuration>
              <compileSourceRoots><compileSourceRoot>${project.basedir}/src/mains/java</compileSourceRoot></compileSourceRoots>
              <outputDirectory>${project.build.directory}/mains</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-resources-plugin</artifactId>
        <executions>
          <execution>
            <id>mains</id>
            <phase>compile</phase>
            <goals><goal>copy-resources</goal></goals>
            <configuration>
              <resources><resource><directory>../../conf</directory><includes><include>logback-cli.xml</include></includes></resource></resources>
              <outputDirectory>${project.build.directory}/mains</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <!-- The scripts put all of target/lib on the class path, so it must not keep older versions. -->
            <id>old-lib</id>
            <phase>prepare-package</phase>
            <goals><goal>clean</goal></goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets><fileset><directory>${project.build.directory}/lib</directory></fileset></filesets>
            </configuration>
          </execution>
        </executions>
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
              <!-- These come with the server's jar, which has a class with the name of one of ZooKeeper's. -->
              <excludeGroupIds>org.lockstep</excludeGroupIds>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Writes the class archives, which halve a server's start, unless the build is for running tests or has -Dlockstep.noArchives. -->
      <id>class-archives</id>
      <activation>
        <os><name>Linux</name></os>
        <property><name>skipTests</name></property>
      </activation>
      <properties><lockstep.noArchives>false</lockstep.noArchives></properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>prepare</id>
                <phase>package</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <skip>${lockstep.noArchives}</skip>
                  <executable>bash</executable>
                  <arguments><argument>${project.basedir}/../../bin/zkServer.sh</argument><argument>prepare</argument></arguments>
                  <!-- The scripts may find no suitable JVM. The jars are good anyway. -->
                  <successCodes><successCode>0</successCode><successCode>1</successCode></successCodes>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
