<?xml version="1.0" encoding="UTF-8"?>
<!-- No parent, so that importing this BOM manages only Quorlite's versions. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.quorlite</groupId>
  <artifactId>datastore-bom</artifactId>
  <version>0.7.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Quorlite: BOM</name>
  <description>The bill of materials with the versions of Quorlite's libraries, for import into dependencyManagement.</description>
  <licenses>
    <license><name>Apache-2.0</name><url>https://www.apache.org/licenses/LICENSE-2.0.txt</url><distribution>repo</distribution></license>
  </licenses>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.quorlite</groupId><artifactId>datastore-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorlite</groupId><artifactId>datastore-core</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorlite</groupId><artifactId>datastore-jdbc</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorlite</groupId><artifactId>datastore-sql-protocol</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorlite</groupId><artifactId>datastore-testkit</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorlite</groupId><artifactId>etcd-grpc-shim</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorlite</groupId><artifactId>quorlite-node</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorlite</groupId><artifactId>quorlite-raft-engine</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorlite</groupId><artifactId>quorlite-spring-boot-starter</artifactId><version>${project.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <!-- Maven resolves the prefix of "spotless:apply" in the first module. Importing a BOM does not import its plugins. -->
  <build>
    <pluginManagement>
      <plugins>
        <plugin><groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId><version>3.12.0</version></plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
