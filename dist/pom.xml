<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.quorlite</groupId>
    <artifactId>quorlite-parent</artifactId>
    <version>0.7.0-SNAPSHOT</version>
  </parent>
  <artifactId>quorlite-dist</artifactId>
  <packaging>pom</packaging>
  <name>Quorlite: distribution</name>
  <description>The release archive, Debian package and container image of node-agent. All include a Java runtime and can be installed offline.</description>

  <properties>
    <!-- the home of the JDK that supplies the runtime, 25 or newer; empty selects the newest on this host -->
    <dist.jdk/>
    <!-- to build for another CPU: the jmods directory of a JDK for that CPU -->
    <dist.jmods/>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <!-- must be built first -->
    <dependency>
      <groupId>io.quorlite</groupId><artifactId>node-agent</artifactId>
      <!-- the jars that node-agent/pom.xml deletes from lib; bin/archive fails if the two lists differ -->
      <exclusions>
        <exclusion><groupId>com.google.android</groupId><artifactId>annotations</artifactId></exclusion>
        <exclusion><groupId>com.google.code.findbugs</groupId><artifactId>jsr305</artifactId></exclusion>
        <exclusion><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId></exclusion>
        <exclusion><groupId>com.google.guava</groupId><artifactId>listenablefuture</artifactId></exclusion>
        <exclusion><groupId>com.google.j2objc</groupId><artifactId>j2objc-annotations</artifactId></exclusion>
        <exclusion><groupId>io.grpc</groupId><artifactId>grpc-context</artifactId></exclusion>
        <exclusion><groupId>org.codehaus.mojo</groupId><artifactId>animal-sniffer-annotations</artifactId></exclusion>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>annotations</artifactId></exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- the dependency list from which bin/archive writes the bill of materials -->
      <plugin>
        <groupId>org.cyclonedx</groupId><artifactId>cyclonedx-maven-plugin</artifactId><version>2.9.3</version>
        <executions>
          <execution>
            <id>dependencies</id><phase>prepare-package</phase><goals><goal>makeBom</goal></goals>
            <configuration>
              <projectType>application</projectType>
              <includeProvidedScope>false</includeProvidedScope>
              <includeSystemScope>false</includeSystemScope>
              <outputFormat>json</outputFormat>
              <outputName>dependencies</outputName>
              <skipAttach>true</skipAttach>
              <skipNotDeployed>false</skipNotDeployed>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>archive</id><phase>package</phase><goals><goal>run</goal></goals>
            <configuration>
              <target>
                <exec executable="${project.basedir}/bin/archive" failonerror="true"><arg value="${dist.jdk}"/><arg value="${dist.jmods}"/></exec>
                <exec executable="${project.basedir}/bin/debian" failonerror="true">
                  <arg value="${project.build.directory}/quorlite-${project.version}"/><arg value="${dist.jmods}"/>
                </exec>
                <exec executable="${project.basedir}/bin/image" failonerror="true">
                  <arg value="${project.build.directory}/quorlite-${project.version}"/><arg value="${dist.jmods}"/>
                </exec>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
