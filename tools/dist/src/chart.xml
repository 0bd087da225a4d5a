<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <!-- The tarball's chart in the layout of "helm package", so that the build needs no Helm. -->
  <id>chart</id>
  <formats><format>tgz</format></formats>
  <baseDirectory>lockstep</baseDirectory>
  <fileSets>
    <fileSet>
      <directory>${project.build.directory}/lockstep-${project.version}/lockstep-${project.version}/helm/lockstep</directory>
      <outputDirectory />
    </fileSet>
  </fileSets>
</assembly>
