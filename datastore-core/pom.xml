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
  <artifactId>datastore-core</artifactId>
  <name>Quorlite: datastore core</name>
  <description>The replicated datastore as a library: MVCC key-value state machine on SQLite, replicated over Raft.</description>

  <properties>
    <module.name>io.quorlite.datastore</module.name>
    <!-- this module's tests mostly wait, and use little CPU -->
    <test.forks.full>6</test.forks.full>
    <test.forks.quick>3</test.forks.quick>
    <test.order>reversealphabetical</test.order>
  </properties>

  <dependencies>
    <dependency><groupId>io.quorlite</groupId><artifactId>quorlite-raft-engine</artifactId></dependency>
    <dependency><groupId>io.quorlite</groupId><artifactId>datastore-jdbc</artifactId></dependency>
    <dependency><groupId>io.quorlite</groupId><artifactId>datastore-sql-protocol</artifactId></dependency>
    <dependency><groupId>org.xerial</groupId><artifactId>sqlite-jdbc</artifactId></dependency>
    <!-- REGEXP in linear time -->
    <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <!-- only the Netty inside it, for the peer transport: one network stack in the process (docs/adr/0003) -->
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty-shaded</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- the test fixtures that other modules share -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <goals><goal>test-jar</goal></goals>
            <configuration>
              <includes><include>io/quorlite/tls/TestCa*</include><include>io/quorlite/datastore/LoopbackCluster*</include><include>io/quorlite/internal/migration/backup/TestEncryption*</include>
                <include>io/quorlite/datastore/GrowingCluster*</include><include>io/quorlite/datastore/DatastoreAccess*</include>
                <include>io/quorlite/internal/etcdformat/*Fixture*</include><include>io/quorlite/internal/backup/changes/TestSegments*</include></includes>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- sources and Javadoc for library users -->
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId></plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-javadoc-plugin</artifactId></plugin>
    </plugins>
  </build>

  <profiles>
    <!-- skipped by -Dnode.only (see ../pom.xml) -->
    <profile>
      <id>tests</id>
      <activation><property><name>!node.only</name></property></activation>
      <dependencies>
        <!-- SessionContract, for testing the session implementations -->
        <dependency><groupId>io.quorlite</groupId><artifactId>datastore-sql-protocol</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.quorlite</groupId><artifactId>quorlite-test-support</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
        <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
        <!-- generates certificates in tests -->
        <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId><scope>test</scope></dependency>
        <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
      </dependencies>
      <build>
        <plugins>
          <!-- MixedSqliteVersionsTest runs a member on this jar. It is not a dependency, because a class path can have only one version. -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version>
            <executions>
              <execution>
                <id>oldest-sqlite</id><phase>generate-test-resources</phase><goals><goal>copy</goal></goals>
                <configuration>
                  <artifactItems>
                    <artifactItem>
                      <groupId>org.xerial</groupId><artifactId>sqlite-jdbc</artifactId><version>${sqlite-jdbc.oldest.version}</version>
                      <destFileName>sqlite-jdbc-oldest.jar</destFileName>
                      <overWrite>true</overWrite>
                    </artifactItem>
                  </artifactItems>
                  <outputDirectory>${project.build.directory}/oldest-sqlite</outputDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
