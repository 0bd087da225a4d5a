<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>lockstep</id>
  <!-- dir is what the other packages are made from. -->
  <formats><format>dir</format><format>tar.gz</format></formats>
  <baseDirectory>lockstep-${project.version}</baseDirectory>
  <fileSets>
    <fileSet>
      <directory>${basedir}/../../bin</directory><outputDirectory>bin</outputDirectory><fileMode>0755</fileMode>
      <!-- These two need the source tree. -->
      <excludes><exclude>simulate.sh</exclude><exclude>zkBench.sh</exclude></excludes>
    </fileSet>
    <fileSet><directory>${basedir}/../../conf</directory><outputDirectory>conf</outputDirectory><excludes><exclude>zoo.cfg</exclude></excludes></fileSet>
    <fileSet><directory>${basedir}/src/helm</directory><outputDirectory>helm</outputDirectory><excludes><exclude>*/Chart.yaml</exclude></excludes></fileSet>
    <fileSet><directory>${project.build.directory}</directory><outputDirectory>helm/lockstep</outputDirectory><includes><include>Chart.yaml</include></includes></fileSet>
    <fileSet><directory>${basedir}/../../docs</directory><outputDirectory>docs</outputDirectory></fileSet>
    <fileSet>
      <directory>${basedir}/../..</directory><outputDirectory>.</outputDirectory>
      <includes><include>README.md</include><include>CHANGELOG.md</include><include>LICENSE</include><include>SECURITY.md</include></includes>
    </fileSet>
    <!-- The manual links to these. -->
    <fileSet><directory>${basedir}/../../examples/src/test/java</directory><outputDirectory>examples/src/test/java</outputDirectory></fileSet>
    <fileSet><directory>${basedir}/src/deb</directory><outputDirectory>systemd</outputDirectory><includes><include>rdma.conf</include></includes></fileSet>
    <fileSet>
      <directory>${basedir}/../../server/main/target</directory><outputDirectory>lib</outputDirectory>
      <includes><include>lockstep-server.jar</include></includes>
    </fileSet>
    <fileSet>
      <directory>${basedir}/../cli/target</directory><outputDirectory>lib/cli</outputDirectory>
      <includes><include>lockstep-cli.jar</include><include>mains/**</include></includes>
    </fileSet>
    <fileSet>
      <directory>${project.build.directory}</directory><outputDirectory>.</outputDirectory>
      <includes><include>lib/**</include><include>THIRD-PARTY-NOTICES.txt</include><include>VERSION</include></includes>
    </fileSet>
  </fileSets>
</assembly>
