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
  <artifactId>datastore-testkit</artifactId>
  <name>Quorlite: test kit</name>
  <description>An in-process cluster for testing applications that embed Quorlite. Tests can kill and partition its members.</description>

  <properties>
    <module.name>io.quorlite.testkit</module.name>
    <test.forks.full>4</test.forks.full>
    <test.order>reversealphabetical</test.order>
  </properties>

  <dependencies>
    <dependency><groupId>io.quorlite</groupId><artifactId>datastore-core</artifactId></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <!-- only for the JUnit extension; its users already depend on JUnit -->
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><scope>provided</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- sources and Javadoc for library users -->
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId></plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-javadoc-plugin</artifactId></plugin>
    </plugins>
  </build>

  <profiles>
    <!-- skipped by -Dnode.only (see ../../pom.xml) -->
    <profile>
      <id>tests</id>
      <activation><property><name>!node.only</name></property></activation>
      <dependencies>
        <!-- contract tests that compare sessions with plain SQLite -->
        <dependency><groupId>io.quorlite</groupId><artifactId>datastore-sql-protocol</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.quorlite</groupId><artifactId>datastore-jdbc</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.quorlite</groupId><artifactId>quorlite-test-support</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.zaxxer</groupId><artifactId>HikariCP</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.jdbi</groupId><artifactId>jdbi3-core</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.hibernate.orm</groupId><artifactId>hibernate-core</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.hibernate.orm</groupId><artifactId>hibernate-community-dialects</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.springframework</groupId><artifactId>spring-jdbc</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.springframework.data</groupId><artifactId>spring-data-jdbc</artifactId><version>4.2.1</version><scope>test</scope></dependency>
        <!-- the reference that the dialects are compared with -->
        <dependency><groupId>com.h2database</groupId><artifactId>h2</artifactId><version>2.6.260</version><scope>test</scope></dependency>
        <dependency><groupId>org.flywaydb</groupId><artifactId>flyway-core</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.liquibase</groupId><artifactId>liquibase-core</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
        <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
