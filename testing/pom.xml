<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.lockstep</groupId><artifactId>lockstep</artifactId><version>0.9.0</version></parent>
  <artifactId>lockstep-testing</artifactId>
  <name>Lockstep for tests</name>
  <description>In-process Lockstep servers for tests: standalone, as an ensemble whose links can be cut, and as Curator's test classes.</description>

  <properties>
    <test.forks>2</test.forks>
    <!-- The oldest that users may have: what is built against it runs on the later ones. -->
    <junit.version>5.13.4</junit.version>
    <!-- The version that lmdbjava brings. The build fails if this one is older. -->
    <jffi.version>1.4.7</jffi.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.lockstep</groupId><artifactId>server</artifactId>
      <exclusions>
        <!-- What becomes of log lines is for the user's tests to say. -->
        <exclusion><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></exclusion>
        <!-- The server uses only the modules listed below. ShadedJarTest fails if one is missing. -->
        <exclusion><groupId>io.netty</groupId><artifactId>netty-all</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-x86_64</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-aarch_64</classifier><scope>runtime</scope></dependency>

    <!-- These stay ordinary dependencies. SLF4J leads to the user's logging; the JNI code of jffi and DiSNI fixes their class names. -->
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>com.github.jnr</groupId><artifactId>jffi</artifactId><version>${jffi.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>com.github.jnr</groupId><artifactId>jffi</artifactId><version>${jffi.version}</version><classifier>native</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>com.ibm.disni</groupId><artifactId>disni</artifactId><scope>runtime</scope></dependency>

    <!-- Whoever uses the extension has JUnit. -->
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><version>${junit.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <!-- Who tests a client of ZooKeeper has it. -->
    <dependency>
      <groupId>org.apache.zookeeper</groupId><artifactId>zookeeper</artifactId><scope>provided</scope>
      <exclusions><exclusion><groupId>io.netty</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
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
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>jffi-version</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules><requireUpperBoundDeps><includes><include>com.github.jnr:jffi</include></includes></requireUpperBoundDeps></rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>bundled-jars</id>
            <phase>prepare-package</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <excludeArtifactIds>slf4j-api,jffi,disni</excludeArtifactIds>
              <outputFile>${project.build.directory}/bundled-jars.txt</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>notices</id>
            <phase>prepare-package</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>${java.home}/bin/java</executable>
              <classpathScope>compile</classpathScope>
              <arguments>
                <argument>-XX:TieredStopAtLevel=1</argument><argument>-XX:+UseSerialGC</argument>
                <argument>-classpath</argument><classpath />
                <argument>${basedir}/../tools/dist/src/main/java/org/lockstep/dist/ThirdPartyNotices.java</argument>
                <argument>${project.build.directory}/bundled-jars.txt</argument>
                <argument>${settings.localRepository}</argument>
                <argument>${basedir}/../tools/dist/src/licenses</argument>
                <argument>${project.build.outputDirectory}/META-INF/THIRD-PARTY-NOTICES.txt</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- Otherwise a second build would shade the shaded jar again and keep its old classes. -->
          <forceCreation>true</forceCreation>
        </configuration>
      </plugin>
      <plugin>
        <!-- The user's build chooses its own Netty (ZooKeeper's client needs 4.1), so the server brings private copies of its libraries. -->
        <artifactId>maven-shade-plugin</artifactId><version>3.6.2</version>
        <executions>
          <execution>
            <id>shade</id>
            <phase>package</phase>
            <goals><goal>shade</goal></goals>
            <configuration>
              <artifactSet>
                <excludes><exclude>*:slf4j-api</exclude><exclude>*:jffi</exclude><exclude>*:disni</exclude></excludes>
              </artifactSet>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <!-- The server's QuorumPeerMain would shadow ZooKeeper's. -->
                    <exclude>org/apache/zookeeper/**</exclude>
                    <exclude>module-info.class</exclude>
                    <exclude>META-INF/MANIFEST.MF</exclude>
                    <exclude>META-INF/INDEX.LIST</exclude>
                    <exclude>META-INF/versions/**</exclude>
                    <!-- The user's own libraries and tools would pick these up. -->
                    <exclude>META-INF/io.netty.versions.properties</exclude>
                    <exclude>META-INF/maven/io.netty/**</exclude>
                    <exclude>META-INF/native-image/**</exclude>
                    <exclude>META-INF/services/**</exclude>
                    <!-- Unused, and slow to shade: a second copy of jnr.x86asm, and systems for which there is no LMDB. -->
                    <exclude>com/kenai/jnr/**</exclude>
                    <exclude>jnr/constants/platform/*bsd/**</exclude>
                    <exclude>jnr/constants/platform/aix/**</exclude>
                    <exclude>jnr/constants/platform/solaris/**</exclude>
                    <!-- THIRD-PARTY-NOTICES.txt contains these, with the jars they apply to. -->
                    <exclude>META-INF/*LICENSE*</exclude>
                    <exclude>META-INF/NOTICE*</exclude>
                    <exclude>META-INF/license/**</exclude>
                  </excludes>
                </filter>
              </filters>
              <relocations>
                <relocation><pattern>io.netty.</pattern><shadedPattern>org.lockstep.shaded.io.netty.</shadedPattern></relocation>
                <relocation><pattern>com.codahale.metrics.</pattern><shadedPattern>org.lockstep.shaded.com.codahale.metrics.</shadedPattern></relocation>
                <relocation><pattern>com.fasterxml.jackson.</pattern><shadedPattern>org.lockstep.shaded.com.fasterxml.jackson.</shadedPattern></relocation>
                <relocation><pattern>org.objectweb.asm.</pattern><shadedPattern>org.lockstep.shaded.org.objectweb.asm.</shadedPattern></relocation>
                <relocation><pattern>org.lmdbjava.</pattern><shadedPattern>org.lockstep.shaded.org.lmdbjava.</shadedPattern></relocation>
                <relocation><pattern>jnr.</pattern><shadedPattern>org.lockstep.shaded.jnr.</shadedPattern></relocation>
                <relocation>
                  <!-- A relocated Netty looks for native libraries with its package prefix in their names. -->
                  <pattern>META-INF/native/libnetty</pattern>
                  <shadedPattern>META-INF/native/liborg_lockstep_shaded_netty</shadedPattern>
                  <rawString>true</rawString>
                </relocation>
              </relocations>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- For tools/dist/release.sh. -->
      <id>release-files</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-source-plugin</artifactId>
            <executions>
              <execution><id>sources</id><goals><goal>jar-no-fork</goal></goals></execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <executions>
              <execution>
                <id>javadoc</id>
                <goals><goal>jar</goal></goals>
                <configuration>
                  <doclint>all,-missing</doclint>
                  <detectOfflineLinks>false</detectOfflineLinks>
                  <!-- The text of links on these pages can depend on the order in which the file system lists the sources. -->
                  <noindex>true</noindex>
                  <use>false</use>
                  <!-- The default footer says "All rights reserved". -->
                  <bottom>Lockstep ${project.version}</bottom>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin><groupId>org.cyclonedx</groupId><artifactId>cyclonedx-maven-plugin</artifactId></plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
