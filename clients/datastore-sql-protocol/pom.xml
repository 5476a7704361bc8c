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
  <artifactId>datastore-sql-protocol</artifactId>
  <name>Quorlite: SQL protocol</name>
  <description>The SQL session interface and its wire format, shared by the JDBC driver and the server.</description>

  <properties>
    <module.name>io.quorlite.jdbc.session</module.name>
    <test.forks.full>2</test.forks.full>
  </properties>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <!-- only for the gRPC framing; the modules that use it bring gRPC themselves -->
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-api</artifactId><optional>true</optional></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- the contract tests that other modules run on their Session implementations -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <goals><goal>test-jar</goal></goals>
            <configuration><includes><include>io/quorlite/jdbc/session/**</include></includes></configuration>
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
        <dependency><groupId>io.quorlite</groupId><artifactId>quorlite-test-support</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
        <!-- the reference that sessions are compared with -->
        <dependency><groupId>org.xerial</groupId><artifactId>sqlite-jdbc</artifactId><scope>test</scope></dependency>
        <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
