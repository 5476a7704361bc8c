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
  <artifactId>datastore-jdbc</artifactId>
  <name>Quorlite: JDBC driver</name>
  <description>The JDBC driver for Quorlite's replicated SQLite databases. Needs datastore-core (embedded) or datastore-client (remote).</description>

  <properties>
    <module.name>io.quorlite.jdbc</module.name>
    <spring-data.oldest.version>3.5.13</spring-data.oldest.version>
    <test.forks.full>2</test.forks.full>
  </properties>

  <dependencies>
    <dependency><groupId>io.quorlite</groupId><artifactId>datastore-sql-protocol</artifactId></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <!-- only for the dialects in internal.orm, which these frameworks load -->
    <dependency><groupId>org.hibernate.orm</groupId><artifactId>hibernate-core</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.hibernate.orm</groupId><artifactId>hibernate-community-dialects</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.springframework</groupId><artifactId>spring-jdbc</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.springframework.data</groupId><artifactId>spring-data-commons</artifactId><version>${spring-data.oldest.version}</version><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.springframework.data</groupId><artifactId>spring-data-jdbc</artifactId><version>${spring-data.oldest.version}</version><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.springframework.data</groupId><artifactId>spring-data-relational</artifactId><version>${spring-data.oldest.version}</version><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- the tests with JDBC frameworks, which other modules repeat on a real cluster -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <goals><goal>test-jar</goal></goals>
            <configuration><includes><include>io/quorlite/jdbc/frameworks/**</include></includes></configuration>
          </execution>
        </executions>
      </plugin>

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
        <dependency><groupId>io.quorlite</groupId><artifactId>datastore-sql-protocol</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.quorlite</groupId><artifactId>quorlite-test-support</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
        <!-- the reference that the driver is compared with -->
        <dependency><groupId>org.xerial</groupId><artifactId>sqlite-jdbc</artifactId><scope>test</scope></dependency>
        <!-- libraries that must work with the driver -->
        <dependency><groupId>com.zaxxer</groupId><artifactId>HikariCP</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.jdbi</groupId><artifactId>jdbi3-core</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-flyway</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-autoconfigure</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.jooq</groupId><artifactId>jooq</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.mybatis</groupId><artifactId>mybatis</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.flywaydb</groupId><artifactId>flyway-core</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.liquibase</groupId><artifactId>liquibase-core</artifactId><scope>test</scope></dependency>
        <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
