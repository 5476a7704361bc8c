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
  <artifactId>jepsen-style-tests</artifactId>
  <name>Quorlite: fault injection</name>
  <description>System tests, and a harness that checks the consistency of real node processes under process, network, disk and clock faults.</description>

  <properties>
    <module.name>io.quorlite.faults</module.name>
    <maven.deploy.skip>true</maven.deploy.skip> <!-- useful only in a clone -->
    <test.forks.full>2</test.forks.full>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- Atomix, which one test needs, requires old versions but runs on newer ones. -->
      <dependency><groupId>org.apache.commons</groupId><artifactId>commons-lang3</artifactId><version>3.22.0</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <!-- the stubs generated from etcd's messages -->
    <dependency><groupId>io.quorlite</groupId><artifactId>etcd-grpc-shim</artifactId></dependency>
    <dependency><groupId>io.quorlite</groupId><artifactId>datastore-client</artifactId><scope>runtime</scope></dependency>
    <!-- free ports for the processes that the harness starts -->
    <dependency><groupId>io.quorlite</groupId><artifactId>quorlite-test-support</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty-shaded</artifactId></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <!-- histories are JSON lines -->
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId></dependency>
    <!-- rewrites the server's classes into mutants -->
    <dependency><groupId>net.bytebuddy</groupId><artifactId>byte-buddy</artifactId></dependency>
    <!-- the command line of the harness -->
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>runtime</scope></dependency>

    <!-- must be built first, because the harness starts its launcher -->
    <dependency><groupId>io.quorlite</groupId><artifactId>node-agent</artifactId><scope>test</scope></dependency>
    <!-- the Raft library that was rejected; one test proves that it votes twice -->
    <dependency>
      <groupId>io.atomix</groupId><artifactId>atomix-raft</artifactId><version>3.1.12</version><scope>test</scope>
      <exclusions><exclusion><groupId>io.netty</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- Copies the harness's run-time dependencies next to its jar. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version>
        <executions>
          <execution>
            <id>lib</id><phase>package</phase><goals><goal>copy-dependencies</goal></goals>
            <configuration><includeScope>runtime</includeScope><outputDirectory>${project.build.directory}/lib</outputDirectory></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
