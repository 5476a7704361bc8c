<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.quorlite</groupId>
    <artifactId>quorlite-parent</artifactId>
    <version>0.7.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>datastore-client</artifactId>
  <name>Quorlite: JDBC network client</name>
  <description>The JDBC driver's network transport, for applications that connect to a remote cluster instead of embedding a member.</description>

  <properties>
    <module.name>io.quorlite.remote</module.name>
  </properties>

  <!-- every dependency here can conflict with the versions in users' applications -->
  <dependencies>
    <dependency><groupId>io.quorlite</groupId><artifactId>datastore-jdbc</artifactId></dependency>
    <dependency><groupId>io.quorlite</groupId><artifactId>datastore-sql-protocol</artifactId></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- sources and Javadoc for library users -->
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId></plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-javadoc-plugin</artifactId>
        <!-- this library has no API package, and a repository requires a Javadoc jar -->
        <configuration><excludePackageNames combine.self="override"/></configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- skipped by -Dnode.only (see ../../pom.xml) -->
    <profile>
      <id>tests</id>
      <activation><property><name>!node.only</name></property></activation>
      <dependencies>
        <dependency><groupId>io.quorlite</groupId><artifactId>quorlite-test-support</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty-shaded</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
