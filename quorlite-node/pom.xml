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
  <artifactId>quorlite-node</artifactId>
  <name>Quorlite: node</name>
  <description>A complete node as a library: the store with its admin API, certificates, joins, backups and upkeep.</description>

  <properties>
    <module.name>io.quorlite.node</module.name>
    <test.forks.full>4</test.forks.full>
    <test.forks.quick>2</test.forks.quick>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.quorlite</groupId><artifactId>etcd-grpc-shim</artifactId>
      <!-- Only gRPC's StatusProto uses these classes, for error details that etcd's API does not have. -->
      <exclusions><exclusion><groupId>com.google.api.grpc</groupId><artifactId>proto-google-common-protos</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.quorlite</groupId><artifactId>datastore-core</artifactId></dependency>
    <!-- the JDK has no public API for creating certificates or signing requests -->
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId></dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId></dependency>
    <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId></dependency>
    <!-- only for backups in S3 -->
    <dependency>
      <groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><optional>true</optional>
      <exclusions>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId><optional>true</optional></dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><optional>true</optional>
      <exclusions>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
      </exclusions>
    </dependency>
    <!-- compression and encryption of backups -->
    <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId></dependency>
    <dependency><groupId>com.google.crypto.tink</groupId><artifactId>tink</artifactId></dependency>
    <!-- the admin API is served by the same Netty as gRPC -->
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty-shaded</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- sources and Javadoc for library users -->
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId></plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-javadoc-plugin</artifactId></plugin>
      <!-- fixtures that the agent's tests share -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <executions><execution><goals><goal>test-jar</goal></goals></execution></executions>
        <configuration><excludes><exclude>logback-test.xml</exclude></excludes></configuration>
      </plugin>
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
        <dependency><groupId>io.quorlite</groupId><artifactId>quorlite-test-support</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
        <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
        <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
      </dependencies>
      <build>
        <plugins>
          <!-- the jars that an application gets with this library, for EmbeddedNodeTest in system-tests -->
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
              <!-- for OlderLibrariesTest -->
              <execution>
                <id>older-libraries</id><phase>generate-test-resources</phase><goals><goal>copy</goal></goals>
                <configuration>
                  <artifactItems>
                    <artifactItem><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>2.10.1</version></artifactItem>
                    <artifactItem><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>2.11.0</version></artifactItem>
                    <artifactItem><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>3.25.5</version></artifactItem>
                    <artifactItem><groupId>io.grpc</groupId><artifactId>grpc-netty-shaded</artifactId><version>1.63.0</version></artifactItem>
                    <artifactItem><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>1.78.1</version></artifactItem>
                    <artifactItem><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId><version>1.78.1</version></artifactItem>
                    <artifactItem><groupId>org.bouncycastle</groupId><artifactId>bcutil-jdk18on</artifactId><version>1.78.1</version></artifactItem>
                    <artifactItem><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>1.7.36</version></artifactItem>
                  </artifactItems>
                  <outputDirectory>${project.build.directory}/older-libraries</outputDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
