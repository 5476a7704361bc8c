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
  <artifactId>etcd-grpc-shim</artifactId>
  <name>Quorlite: etcd API server</name>
  <description>Serves a Quorlite datastore to clients through the etcd v3 API, over gRPC and HTTP, and serves remote JDBC sessions.</description>

  <properties>
    <module.name>io.quorlite.etcd</module.name>
    <!-- this module's tests spend about half of their time waiting -->
    <test.forks.full>3</test.forks.full>
    <test.forks.quick>2</test.forks.quick>
    <test.order>reversealphabetical</test.order>
  </properties>

  <dependencies>
    <dependency><groupId>io.quorlite</groupId><artifactId>datastore-core</artifactId></dependency>
    <dependency><groupId>io.quorlite</groupId><artifactId>datastore-sql-protocol</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty-shaded</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-protobuf</artifactId></dependency>
    <!-- gRPC reflection, for tools such as grpcurl -->
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-services</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-stub</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <!-- JSON requests, for HTTP-only clients -->
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId></dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId></dependency>
    <!-- bcrypt, etcd's password hash, which the JDK lacks -->
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId></dependency>
    <!-- JSON Web Tokens; loaded only if they are configured -->
    <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><groupId>io.github.ascopes</groupId><artifactId>protobuf-maven-plugin</artifactId></plugin>
      <!-- other modules' tests also use the transcript replay -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <executions><execution><goals><goal>test-jar</goal></goals></execution></executions>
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
        <dependency><groupId>io.quorlite</groupId><artifactId>datastore-core</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.quorlite</groupId><artifactId>datastore-client</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.quorlite</groupId><artifactId>datastore-testkit</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.quorlite</groupId><artifactId>datastore-sql-protocol</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.quorlite</groupId><artifactId>datastore-jdbc</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.quorlite</groupId><artifactId>quorlite-test-support</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.zaxxer</groupId><artifactId>HikariCP</artifactId><scope>test</scope></dependency>
        <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><scope>test</scope></dependency>
        <!-- the reference for comparing, sorting and grouping values -->
        <dependency><groupId>com.h2database</groupId><artifactId>h2</artifactId><version>2.6.260</version><scope>test</scope></dependency>
        <!-- etcd's Java client, which must work unchanged -->
        <dependency><groupId>io.etcd</groupId><artifactId>jetcd-core</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
        <!-- generates certificates in tests -->
        <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><scope>test</scope></dependency>
        <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
      </dependencies>
      <build>
        <plugins>
          <!-- the jars that an application gets with this library, for ModulePathTest in system-tests -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version>
            <executions>
              <execution>
                <id>runtime-dependencies</id><phase>package</phase><goals><goal>build-classpath</goal></goals>
                <configuration>
                  <includeScope>runtime</includeScope>
                  <outputFile>${project.build.directory}/runtime-dependencies.txt</outputFile>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
