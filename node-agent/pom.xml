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
  <artifactId>node-agent</artifactId>
  <name>Quorlite: node agent</name>
  <description>The server process, which runs one cluster member with its etcd and admin APIs, and the command-line tool that operates it.</description>

  <properties>
    <module.name>io.quorlite.agent</module.name>
    <maven.deploy.skip>true</maven.deploy.skip> <!-- published in the release archive, not as a library -->
    <test.forks.full>4</test.forks.full>
    <test.forks.quick>2</test.forks.quick>
  </properties>

  <dependencies>
    <dependency><groupId>io.quorlite</groupId><artifactId>quorlite-node</artifactId></dependency>
    <dependency><groupId>io.quorlite</groupId><artifactId>datastore-core</artifactId></dependency>
    <dependency><groupId>io.quorlite</groupId><artifactId>datastore-client</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <!-- line editing for 'sql'; it controls the terminal through stty, so it needs no native library -->
    <dependency>
      <groupId>org.jline</groupId><artifactId>jline-reader</artifactId>
      <exclusions><exclusion><groupId>org.jline</groupId><artifactId>jline-native</artifactId></exclusion></exclusions>
    </dependency>
    <!-- optional in quorlite-node -->
    <dependency>
      <groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId>
      <exclusions>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId>
      <exclusions>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>jul-to-slf4j</artifactId><version>${slf4j.version}</version></dependency>
    <dependency><groupId>de.siegmar</groupId><artifactId>fastcsv</artifactId><version>4.4.1</version></dependency>
    <!-- for tar; only the compression formats need commons-codec -->
    <dependency>
      <groupId>org.apache.commons</groupId><artifactId>commons-compress</artifactId><version>1.28.0</version>
      <exclusions><exclusion><groupId>commons-codec</groupId><artifactId>commons-codec</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- the launcher's class path: the agent's jar, with its dependencies beside it -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version>
        <executions>
          <execution>
            <id>lib</id><phase>package</phase><goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <excludeGroupIds>org.bouncycastle</excludeGroupIds>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>paths</id><phase>prepare-package</phase><goals><goal>properties</goal></goals>
          </execution>
        </executions>
      </plugin>

      <!-- Strip the signatures from Bouncy Castle's jars: the JVM would verify them at every start, and exclude their classes from the CDS
           archive. Maven has already verified the downloads. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>unsigned</id><phase>package</phase><goals><goal>run</goal></goals>
            <configuration>
              <target>
                <property name="lib" value="${project.build.directory}/lib"/>
                <property name="signature" value="META-INF/MANIFEST.MF,META-INF/*.SF,META-INF/*.DSA,META-INF/*.RSA"/>
                <!-- To find one of its own providers, the JDK creates every provider that it meets in such a list: 500 classes. -->
                <property name="providers" value="META-INF/services/java.security.Provider"/>
                <mkdir dir="${lib}"/>
                <delete><fileset dir="${lib}" includes="bc*-jdk18on-*.jar"/></delete>
                <jar destfile="${lib}/bcprov-${bouncycastle.version}.jar" modificationtime="${project.build.outputTimestamp}">
                  <zipfileset src="${org.bouncycastle:bcprov-jdk18on:jar}" excludes="${signature},${providers}"/>
                  <manifest><attribute name="Multi-Release" value="true"/></manifest>
                </jar>
                <jar destfile="${lib}/bcpkix-${bouncycastle.version}.jar" modificationtime="${project.build.outputTimestamp}">
                  <zipfileset src="${org.bouncycastle:bcpkix-jdk18on:jar}" excludes="${signature}"/>
                  <manifest><attribute name="Multi-Release" value="true"/></manifest>
                </jar>
                <jar destfile="${lib}/bcutil-${bouncycastle.version}.jar" modificationtime="${project.build.outputTimestamp}">
                  <zipfileset src="${org.bouncycastle:bcutil-jdk18on:jar}" excludes="${signature}"/>
                  <manifest><attribute name="Multi-Release" value="true"/></manifest>
                </jar>
              </target>
            </configuration>
          </execution>
          <!-- Deletes the jars that are empty or have only annotations, which just the compiler reads; dist/pom.xml excludes them from the
               bill of materials. Also deletes the excluded protos, which an earlier build may have copied. -->
          <execution>
            <id>unused</id><phase>package</phase><goals><goal>run</goal></goals>
            <configuration>
              <target>
                <delete>
                  <fileset dir="${project.build.directory}/lib"
                           includes="*annotations-*,jsr305-*,listenablefuture-*,grpc-context-*,proto-google-common-protos-*"/>
                </delete>
              </target>
            </configuration>
          </execution>
        </executions>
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
        <dependency><groupId>io.quorlite</groupId><artifactId>quorlite-test-support</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
        <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.quorlite</groupId><artifactId>quorlite-node</artifactId><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
