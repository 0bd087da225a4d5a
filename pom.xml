<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>org.lockstep</groupId>
  <artifactId>lockstep</artifactId>
  <version>0.9.0</version>
  <packaging>pom</packaging>
  <name>Lockstep</name>
  <description>A coordination service that existing ZooKeeper clients use unchanged.</description>

  <!--
    .mvn/maven.config builds two modules at a time, so a test may use only what the modules that it depends on have built.
    .mvn/jvm.config makes the serial collector Maven's default without naming it, which would collide with a collector in MAVEN_OPTS.
  -->
  <modules>
    <module>.ci/test-costs</module>
    <module>metrics</module>
    <module>wire-compat</module>
    <module>server/auth-provider</module>
    <module>fsync-policy</module>
    <module>state/machine</module>
    <module>ensemble</module>
    <module>rdma</module>
    <module>state/data-files</module>
    <module>state/store</module>
    <module>log</module>
    <module>server/data-directory</module>
    <module>server/replica</module>
    <module>server/frontend</module>
    <module>server/import-export/zookeeper-files</module>
    <module>server/import-export/migration</module>
    <module>server/import-export/backup</module>
    <module>server/config</module>
    <module>server/tls</module>
    <module>server/node</module>
    <module>server/admin</module>
    <module>server/main</module>
    <module>simulation</module>
    <module>testing</module>
    <module>examples</module>
    <module>tools/cli</module>
    <module>tools/dist</module>
    <module>compat-tests/harness</module>
    <module>tools/bench</module>
    <module>compat-tests</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>

    <netty.version>4.2.22.Final</netty.version>
    <lmdbjava.version>0.10.0</lmdbjava.version>
    <metrics.version>4.2.40</metrics.version>
    <jackson.version>2.23.1</jackson.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <zookeeper.version>3.9.7</zookeeper.version>
    <!-- What ZooKeeper's admin server needs besides; both servers' answers are compared. -->
    <jetty.version>9.4.58.v20250814</jetty.version>
    <snappy.version>1.1.10.13</snappy.version>
    <!-- What zkCli needs besides; ZooKeeper's own pom leaves these two to its distribution. -->
    <commons-cli.version>1.5.0</commons-cli.version>
    <jline.version>3.30.17</jline.version>
    <curator.version>5.9.0</curator.version>
    <disni.version>2.1</disni.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <picocli.version>4.7.7</picocli.version>
    <jspecify.version>1.0.1</jspecify.version>
    <junit.version>6.1.3</junit.version>
    <archunit.version>1.5.1</archunit.version>

    <!-- What lmdbjava needs of the JDK; the start script and the jar manifest carry the same. -->
    <jvm.opens>--add-opens java.base/java.nio=ALL-UNNAMED --add-opens java.base/sun.nio.ch=ALL-UNNAMED</jvm.opens>
    <!-- The quick tier: everything without @Tag("slow"). The profiles below choose other tests. -->
    <test.tags>!slow</test.tags>
    <!-- Test JVMs per module. Each costs a CPU second or more, so only modules with many or waiting tests raise this. -->
    <test.forks>1</test.forks>
    <!-- Clients in tests block; the JDK lets those of CompletableFuture wait for each other on two processors. -->
    <test.blockingClients>-Djava.util.concurrent.ForkJoinPool.common.parallelism=32</test.blockingClients>
    <!-- Most test JVMs end before the optimizing compiler pays off. Modules whose tests mostly compute override this. -->
    <test.workload>${test.blockingClients} -XX:+UseSerialGC -XX:TieredStopAtLevel=1</test.workload>
    <!-- They use this instead, which depends on the tier. -->
    <test.compiler>-XX:TieredStopAtLevel=1</test.compiler>
    <!-- A leak's report says where the buffer was allocated. A stack trace of every later access would cost much more. -->
    <test.leaks>-Dio.netty.leakDetection.level=paranoid -Dio.netty.leakDetection.targetRecords=0</test.leaks>
    <test.hugePages />
    <!-- Classes straight from the compiler need no verifier. The tests of the shaded jar and the packages run with it. -->
    <test.verifier>-XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote</test.verifier>
    <!-- 2 GiB is enough for the largest suite. -->
    <test.jvmArgs>${jvm.opens} -Xmx2g ${test.workload} ${test.hugePages} ${test.verifier}</test.jvmArgs>
    <!-- Servers in tests live for seconds. They skip the optimizing compiler and the verifier. Older releases need the flag for Netty's events. -->
    <servers.flags>-XX:TieredStopAtLevel=1,-XX:+UnlockDiagnosticVMOptions,-XX:-BytecodeVerificationRemote,-Dio.netty.jfr.enabled=false,-Dio.netty.leakDetection.targetRecords=0</servers.flags>
    <!-- For tests that start servers as processes. Only they read the reports of leaks. -->
    <test.processArgs>${test.jvmArgs} ${test.leaks} -Dservers.fastStart=${project.build.directory}/fast-start -Dservers.jvmFlags=${servers.flags}</test.processArgs>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>org.lockstep</groupId><artifactId>wire-compat</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.lockstep</groupId><artifactId>auth-provider</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.lockstep</groupId><artifactId>fsync-policy</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.lockstep</groupId><artifactId>metrics</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.lockstep</groupId><artifactId>state</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.lockstep</groupId><artifactId>ensemble</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.lockstep</groupId><artifactId>rdma</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.lockstep</groupId><artifactId>data-files</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.lockstep</groupId><artifactId>store</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.lockstep</groupId><artifactId>log</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.lockstep</groupId><artifactId>data-directory</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.lockstep</groupId><artifactId>replica</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.lockstep</groupId><artifactId>frontend</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.lockstep</groupId><artifactId>migration</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.lockstep</groupId><artifactId>config</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.lockstep</groupId><artifactId>tls</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.lockstep</groupId><artifactId>node</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.lockstep</groupId><artifactId>admin</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.lockstep</groupId><artifactId>server</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.lockstep</groupId><artifactId>harness</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.lockstep</groupId><artifactId>bench</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.lockstep</groupId><artifactId>zookeeper-files</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.lockstep</groupId><artifactId>backup</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.lockstep</groupId><artifactId>cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-all</artifactId><version>${netty.version}</version>
        <exclusions>
          <!-- QUIC's native libraries, for five systems, are half of everything that would be installed. -->
          <exclusion><groupId>io.netty</groupId><artifactId>netty-codec-native-quic</artifactId></exclusion>
          <exclusion><groupId>io.netty</groupId><artifactId>netty-codec-classes-quic</artifactId></exclusion>
          <exclusion><groupId>io.netty</groupId><artifactId>netty-codec-http3</artifactId></exclusion>
          <!-- Protocols that Lockstep does not speak. Scanners would report their advisories. -->
          <exclusion><groupId>io.netty</groupId><artifactId>netty-codec-dns</artifactId></exclusion>
          <exclusion><groupId>io.netty</groupId><artifactId>netty-codec-haproxy</artifactId></exclusion>
          <exclusion><groupId>io.netty</groupId><artifactId>netty-codec-http2</artifactId></exclusion>
          <exclusion><groupId>io.netty</groupId><artifactId>netty-codec-marshalling</artifactId></exclusion>
          <exclusion><groupId>io.netty</groupId><artifactId>netty-codec-memcache</artifactId></exclusion>
          <exclusion><groupId>io.netty</groupId><artifactId>netty-codec-mqtt</artifactId></exclusion>
          <exclusion><groupId>io.netty</groupId><artifactId>netty-codec-protobuf</artifactId></exclusion>
          <exclusion><groupId>io.netty</groupId><artifactId>netty-codec-redis</artifactId></exclusion>
          <exclusion><groupId>io.netty</groupId><artifactId>netty-codec-smtp</artifactId></exclusion>
          <exclusion><groupId>io.netty</groupId><artifactId>netty-codec-socks</artifactId></exclusion>
          <exclusion><groupId>io.netty</groupId><artifactId>netty-codec-stomp</artifactId></exclusion>
          <exclusion><groupId>io.netty</groupId><artifactId>netty-codec-xml</artifactId></exclusion>
          <exclusion><groupId>io.netty</groupId><artifactId>netty-handler-proxy</artifactId></exclusion>
          <exclusion><groupId>io.netty</groupId><artifactId>netty-handler-ssl-ocsp</artifactId></exclusion>
          <exclusion><groupId>io.netty</groupId><artifactId>netty-resolver-dns</artifactId></exclusion>
          <exclusion><groupId>io.netty</groupId><artifactId>netty-resolver-dns-classes-macos</artifactId></exclusion>
          <exclusion><groupId>io.netty</groupId><artifactId>netty-resolver-dns-native-macos</artifactId></exclusion>
          <exclusion><groupId>io.netty</groupId><artifactId>netty-transport-rxtx</artifactId></exclusion>
          <exclusion><groupId>io.netty</groupId><artifactId>netty-transport-sctp</artifactId></exclusion>
          <exclusion><groupId>io.netty</groupId><artifactId>netty-transport-udt</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>org.lmdbjava</groupId><artifactId>lmdbjava</artifactId><version>${lmdbjava.version}</version></dependency>
      <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId><version>${metrics.version}</version></dependency>
      <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId><version>${jackson.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-core</artifactId><version>${logback.version}</version></dependency>
      <dependency>
        <groupId>com.ibm.disni</groupId><artifactId>disni</artifactId><version>${disni.version}</version>
        <!-- log4j 1.2, and the command line of its examples. -->
        <exclusions>
          <exclusion><groupId>org.slf4j</groupId><artifactId>slf4j-log4j12</artifactId></exclusion>
          <exclusion><groupId>commons-cli</groupId><artifactId>commons-cli</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <dependency><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper</artifactId><version>${zookeeper.version}</version></dependency>
      <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><version>${snappy.version}</version></dependency>
      <dependency><groupId>org.eclipse.jetty</groupId><artifactId>jetty-servlet</artifactId><version>${jetty.version}</version></dependency>
      <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><version>${jackson.version}</version></dependency>
      <dependency><groupId>commons-cli</groupId><artifactId>commons-cli</artifactId><version>${commons-cli.version}</version></dependency>
      <dependency><groupId>org.jline</groupId><artifactId>jline</artifactId><version>${jline.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>org.apache.curator</groupId><artifactId>curator-recipes</artifactId><version>${curator.version}</version></dependency>
      <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><version>${junit.version}</version></dependency>
      <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><version>${junit.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>${archunit.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><version>${junit.version}</version><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version>
          <configuration>
            <proc>none</proc>
            <compilerArgs>
              <arg>-Xlint:all,-serial,-processing,-classfile,-options</arg>
              <arg>-Werror</arg>
              <!-- Else the JVM writes classes for each shape of concatenation, at every start, and no archive keeps them. -->
              <arg>-XDstringConcat=inline</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId><version>3.7.0</version>
          <configuration>
            <groups>${test.tags}</groups>
            <forkCount>${test.forks}</forkCount>
            <argLine>${test.jvmArgs}</argLine>
            <systemPropertyVariables>
              <!-- The rules name packages and classes, so ArchUnit need not read all of the JDK and Netty. -->
              <archunit.resolveMissingDependenciesFromClassPath>false</archunit.resolveMissingDependenciesFromClassPath>
            </systemPropertyVariables>
            <trimStackTrace>false</trimStackTrace>
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
          </configuration>
        </plugin>
        <plugin><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
        <plugin><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><artifactId>maven-site-plugin</artifactId><version>3.22.0</version></plugin>
        <plugin><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
        <plugin><artifactId>maven-enforcer-plugin</artifactId><version>3.8.0</version></plugin>
        <plugin>
          <!-- Sets lockstep.commit, unless -Dlockstep.commit is given, and stores it as a resource. Only for modules that name this plugin. -->
          <artifactId>maven-antrun-plugin</artifactId><version>3.1.0</version><!-- 3.2.0 warns about every Maven property -->
          <executions>
            <execution>
              <id>commit</id>
              <phase>initialize</phase>
              <goals><goal>run</goal></goals>
              <configuration>
                <exportAntProperties>true</exportAntProperties>
                <!-- The rules of .mvn/commit.sh, without a shell. An Ant property keeps the first value that it gets. -->
                <target xmlns:if="ant:if">
                  <loadfile property="lockstep.commit" srcFile="${maven.multiModuleProjectDirectory}/.mvn/archived-commit" quiet="true">
                    <filterchain><containsregex pattern="^([0-9a-f]{8}).*" replace="\1" /><striplinebreaks /></filterchain>
                  </loadfile>
                  <available property="git.isClone" file="${maven.multiModuleProjectDirectory}/.git" />
                  <exec if:set="git.isClone" executable="git" dir="${maven.multiModuleProjectDirectory}" failifexecutionfails="false"
                        outputproperty="git.output" errorproperty="git.error" resultproperty="git.exitCode">
                    <arg line="--git-dir=.git describe --always --dirty --abbrev=8 --exclude=*" />
                  </exec>
                  <condition property="lockstep.commit" value="${git.output}" else="unknown"><equals arg1="${git.exitCode}" arg2="0" /></condition>
                  <echo file="${project.build.outputDirectory}/org/lockstep/commit.properties" message="lockstep.commit=${lockstep.commit}" />
                </target>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin><artifactId>maven-assembly-plugin</artifactId><version>3.8.0</version></plugin>
        <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.8.1</version></plugin>
        <plugin><groupId>org.vafer</groupId><artifactId>jdeb</artifactId><version>1.15</version></plugin>
        <plugin><artifactId>maven-source-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-javadoc-plugin</artifactId><version>3.12.0</version></plugin>
        <plugin>
          <!-- Writes target/bom.json. Only for modules that name this plugin. -->
          <groupId>org.cyclonedx</groupId><artifactId>cyclonedx-maven-plugin</artifactId><version>2.9.3</version>
          <executions>
            <execution>
              <id>sbom</id>
              <goals><goal>makeBom</goal></goals>
              <configuration>
                <outputFormat>json</outputFormat>
                <includeProvidedScope>false</includeProvidedScope>
              </configuration>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>guard</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireJavaVersion><version>[25,)</version></requireJavaVersion>
                <requireMavenVersion><version>[3.10,)</version></requireMavenVersion>
                <bannedDependencies>
                  <excludes>
                    <exclude>log4j:log4j</exclude>
                    <exclude>org.slf4j:slf4j-log4j12</exclude>
                    <exclude>org.slf4j:slf4j-reload4j</exclude>
                    <exclude>commons-logging:commons-logging</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Page faults and TLB misses are expensive in virtual machines. -->
      <id>huge-pages</id>
      <activation><file><exists>/sys/kernel/mm/transparent_hugepage/enabled</exists></file></activation>
      <properties><test.hugePages>-XX:+UseTransparentHugePages -Xlog:pagesize=off</test.hugePages></properties>
    </profile>
    <profile>
      <!-- The tests tagged slow. They need programs that .ci/stage installs, and those tagged root or platform need root.
           -Dtest.tags=slow adds the release tier's tests. -->
      <id>slow</id>
      <properties>
        <test.tags>slow &amp; !release</test.tags>
        <test.forks>2</test.forks>
        <!-- With its usual inlining, the optimizing compiler takes a third of the CPU time. -->
        <test.compiler>-XX:FreqInlineSize=50 -XX:InlineSmallCode=500 -XX:MaxInlineLevel=6</test.compiler>
      </properties>
    </profile>
    <profile>
      <!-- Tests and packages the classes that are already in target/. CI compiles only once, in the quick tier. -->
      <id>precompiled</id>
      <activation><property><name>lockstep.precompiled</name></property></activation>
      <properties><enforcer.skip>true</enforcer.skip></properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration><skipMain>true</skipMain></configuration>
              <executions>
                <execution><id>default-testCompile</id><configuration><skip>true</skip></configuration></execution>
              </executions>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <!-- Tests that -Dtest names run whatever their tier. -->
      <id>named-tests</id>
      <activation><property><name>test</name></property></activation>
      <properties>
        <test.tags>slow | !slow</test.tags>
        <test.compiler />
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
      </properties>
    </profile>
  </profiles>
</project>
