<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.quorlite</groupId>
  <artifactId>quorlite-parent</artifactId>
  <version>0.7.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Quorlite</name>
  <description>A Raft-replicated, embedded SQLite datastore for the JVM with an etcd v3 API.</description>
  <licenses>
    <license><name>Apache-2.0</name><url>https://www.apache.org/licenses/LICENSE-2.0.txt</url><distribution>repo</distribution></license>
  </licenses>

  <modules>
    <module>dist/datastore-bom</module>
    <module>datastore-core/raft-engine</module>
    <module>clients/datastore-sql-protocol</module>
    <module>clients/datastore-jdbc</module>
    <module>clients/datastore-client</module>
    <module>datastore-core</module>
    <module>testing/datastore-testkit</module>
    <module>etcd-grpc-shim</module>
    <module>quorlite-node</module>
    <module>clients/quorlite-spring-boot-starter</module>
    <module>node-agent</module>
  </modules>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-21T00:00:00Z</project.build.outputTimestamp>

    <grpc.version>1.86.0</grpc.version>          <!-- runtime and protoc-gen-grpc-java stay equal -->
    <protobuf.version>4.37.1</protobuf.version>
    <protoc.version>4.31.1</protoc.version>      <!-- the oldest runtime that the generated code accepts; see ServerLibraries -->
    <sqlite-jdbc.version>3.55.0.0</sqlite-jdbc.version>
    <sqlite-jdbc.oldest.version>3.50.3.0</sqlite-jdbc.oldest.version>  <!-- only for MixedSqliteVersionsTest; see SqliteVersion -->
    <slf4j.version>2.0.20</slf4j.version>
    <jspecify.version>1.0.1</jspecify.version>
    <picocli.version>4.7.7</picocli.version>
    <jline.version>4.7.1</jline.version>
    <snakeyaml.version>3.2</snakeyaml.version>
    <logback.version>1.6.10</logback.version>
    <bouncycastle.version>1.87</bouncycastle.version>  <!-- bcpkix, bcprov and bcutil stay equal -->
    <gson.version>2.15.0</gson.version>

    <error-prone.version>2.54.0</error-prone.version>  <!-- does not run on JDK 17, so .ci/check uses JDK 25 -->
    <!-- Warnings fail no build and double the compile time; .ci/check -Derror-prone.options= shows them. -->
    <error-prone.options>-XepDisableAllWarnings</error-prone.options>
    <nullaway.version>0.14.4</nullaway.version>
    <junit.version>6.1.3</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <jqwik.version>1.9.3</jqwik.version>         <!-- stays here: later versions carry an extra usage clause -->
    <archunit.version>1.5.1</archunit.version>
    <hibernate.version>7.4.18.Final</hibernate.version>
    <spring-boot.version>4.2.1</spring-boot.version>
    <jetcd.version>0.8.7</jetcd.version>
    <!-- the name of a JAR on the Java module path; each module sets its own -->
    <module.name/>
    <test.heap>1g</test.heap>
    <!-- Tests finish before C2 would pay off. -->
    <test.jvm>-XX:+UseSerialGC -XX:TieredStopAtLevel=1</test.jvm>
    <!-- JVM options that suit only some machines, for test JVMs and for the nodes that tests start; .ci/common sets them -->
    <test.machine.options/>
    <!-- a -javaagent option for test JVMs; .ci/hunt sets it -->
    <test.agent/>
    <!-- the share of seeds and sequences that randomized tests run, and the JUnit tags to skip; the profiles full and hunt change both -->
    <test.share>0.1</test.share>
    <test.excluded>full,hunt</test.excluded>
    <!-- Surefire would rerun every failed test; RerunFilter in test-support restricts reruns to real-time tests -->
    <test.reruns>1</test.reruns>
    <!-- the phase that builds source and Javadoc jars, which only an installation needs -->
    <sources.phase>install</sources.phase>
    <!-- an order in which a module's longest tests do not run last, while the other JVMs are idle -->
    <test.order>alphabetical</test.order>
    <!-- JVMs for the tests of a module. Each JVM takes seconds to warm up, so many JVMs pay off only for the slow tests, which mostly wait. -->
    <test.forks.quick>1</test.forks.quick>
    <test.forks.full>1</test.forks.full>
    <test.forks>${test.forks.quick}</test.forks>
    <!-- the test classes that only read the sources or the compiled classes; they run with -Dchecks, or if -Dtest names them -->
    <test.static>ApiChangesTest,ArchitectureTest,NamesInDocsTest,OneVersionTest</test.static>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.quorlite</groupId><artifactId>quorlite-raft-engine</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorlite</groupId><artifactId>datastore-sql-protocol</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorlite</groupId><artifactId>datastore-sql-protocol</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.quorlite</groupId><artifactId>datastore-jdbc</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorlite</groupId><artifactId>datastore-jdbc</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.quorlite</groupId><artifactId>datastore-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorlite</groupId><artifactId>datastore-core</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorlite</groupId><artifactId>datastore-testkit</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorlite</groupId><artifactId>datastore-core</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.quorlite</groupId><artifactId>etcd-grpc-shim</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorlite</groupId><artifactId>etcd-grpc-shim</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.quorlite</groupId><artifactId>quorlite-node</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorlite</groupId><artifactId>quorlite-node</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.quorlite</groupId><artifactId>node-agent</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorlite</groupId><artifactId>quorlite-test-support</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorlite</groupId><artifactId>jepsen-style-tests</artifactId><version>${project.version}</version></dependency>

      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-bom</artifactId><version>${grpc.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>bom</artifactId><version>2.61.10</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>1.6.0-3</version></dependency>
      <dependency><groupId>com.google.crypto.tink</groupId><artifactId>tink</artifactId><version>1.24.0</version></dependency>
      <dependency><groupId>org.xerial</groupId><artifactId>sqlite-jdbc</artifactId><version>${sqlite-jdbc.version}</version></dependency>
      <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>1.9</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>org.jline</groupId><artifactId>jline-reader</artifactId><version>${jline.version}</version></dependency>
      <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId><version>${snakeyaml.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcutil-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>${gson.version}</version></dependency>
      <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId><version>10.11.2</version></dependency>
      <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><version>${jqwik.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>io.etcd</groupId><artifactId>jetcd-core</artifactId><version>${jetcd.version}</version></dependency>
      <!-- libraries with which the JDBC driver is tested -->
      <dependency><groupId>com.zaxxer</groupId><artifactId>HikariCP</artifactId><version>7.1.0</version></dependency>
      <dependency><groupId>org.jdbi</groupId><artifactId>jdbi3-core</artifactId><version>3.56.0</version></dependency>
      <dependency><groupId>org.hibernate.orm</groupId><artifactId>hibernate-core</artifactId><version>${hibernate.version}</version></dependency>
      <dependency><groupId>org.hibernate.orm</groupId><artifactId>hibernate-community-dialects</artifactId><version>${hibernate.version}</version></dependency>
      <dependency><groupId>org.springframework</groupId><artifactId>spring-jdbc</artifactId><version>7.1.1</version></dependency>
      <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-flyway</artifactId><version>${spring-boot.version}</version></dependency>
      <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-autoconfigure</artifactId><version>${spring-boot.version}</version></dependency>
      <dependency><groupId>org.mybatis</groupId><artifactId>mybatis</artifactId><version>3.6.0</version></dependency>
      <dependency><groupId>org.jooq</groupId><artifactId>jooq</artifactId><version>3.19.40</version></dependency>  <!-- later versions need Java 21 -->
      <dependency><groupId>org.flywaydb</groupId><artifactId>flyway-core</artifactId><version>13.15.0</version></dependency>
      <dependency><groupId>org.liquibase</groupId><artifactId>liquibase-core</artifactId><version>4.33.0</version></dependency> <!-- the last under an open-source licence -->
      <!-- pins that dependencyConvergence needs -->
      <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>33.8.0-jre</version></dependency>
      <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId><version>2.22.0</version></dependency>
      <dependency><groupId>org.apache.commons</groupId><artifactId>commons-lang3</artifactId><version>3.22.0</version></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>${protobuf.version}</version></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId><version>${protobuf.version}</version></dependency>
      <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId><version>2.54.0</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>net.bytebuddy</groupId><artifactId>byte-buddy</artifactId><version>1.18.18</version></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <resources>
      <resource><directory>src/main/resources</directory></resource>
      <!-- Every jar contains the licence. -->
      <resource>
        <directory>${maven.multiModuleProjectDirectory}</directory>
        <includes><include>LICENSE</include></includes>
        <targetPath>META-INF</targetPath>
      </resource>
    </resources>

    <pluginManagement>
      <plugins>
        <plugin><groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId><version>3.12.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.2.0</version>
          <!-- Maven's default execution would run before the source jars exist. -->
          <executions>
            <execution><id>default-install</id><phase>none</phase></execution>
            <execution><id>install</id><phase>install</phase><goals><goal>install</goal></goals></execution>
          </executions>
        </plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version>
          <configuration>
            <skipIfEmpty>true</skipIfEmpty>
            <archive>
              <manifest><addDefaultImplementationEntries>true</addDefaultImplementationEntries></manifest>
              <manifestEntries><Automatic-Module-Name>${module.name}</Automatic-Module-Name></manifestEntries>
            </archive>
          </configuration>
        </plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-shade-plugin</artifactId><version>3.6.2</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId><version>3.5.0</version>
          <executions><execution><id>sources</id><phase>${sources.phase}</phase><goals><goal>jar-no-fork</goal></goals></execution></executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-javadoc-plugin</artifactId><version>3.12.0</version>
          <configuration>
            <doclint>all,-missing</doclint>
            <quiet>true</quiet>
            <notimestamp>true</notimestamp>
            <legacyMode>true</legacyMode> <!-- the module descriptors are not among the sources -->
            <excludePackageNames>*.internal:*.internal.*:io.quorlite.etcd.proto.*</excludePackageNames>
          </configuration>
          <executions><execution><id>javadoc</id><phase>${sources.phase}</phase><goals><goal>jar</goal></goals></execution></executions>
        </plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId><artifactId>protobuf-maven-plugin</artifactId><version>5.1.14</version>
          <configuration>
            <protoc kind="binary-maven"><version>${protoc.version}</version></protoc>
            <plugins>
              <plugin kind="binary-maven">
                <groupId>io.grpc</groupId><artifactId>protoc-gen-grpc-java</artifactId><version>${grpc.version}</version>
                <options>@generated=omit</options>
              </plugin>
            </plugins>
          </configuration>
          <executions><execution><goals><goal>generate</goal></goals></execution></executions>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <!-- Deletes the project's jars of other versions. The scripts find jars by wildcard, so they would run the old version after a version change. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>other-versions</id><phase>initialize</phase><goals><goal>clean</goal></goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset>
                  <directory>${project.build.directory}</directory>
                  <includes>
                    <include>${project.artifactId}-*.jar</include>
                    <include>lib/datastore-*.jar</include><include>lib/etcd-grpc-shim-*.jar</include><include>lib/node-agent-*.jar</include>
                    <include>lib/jepsen-style-tests-*.jar</include><include>lib/quorlite-*.jar</include>
                  </includes>
                  <excludes><exclude>**/*-${project.version}.jar</exclude><exclude>**/*-${project.version}-tests.jar</exclude></excludes>
                </fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- declared here so that it runs before Ant in the profile module-descriptor -->
      <plugin><groupId>org.moditect</groupId><artifactId>moditect-maven-plugin</artifactId><version>1.3.0.Final</version></plugin>
      <!-- The launchers take every jar in lib, so the old versions of updated dependencies must go. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>old-dependencies</id><phase>initialize</phase><goals><goal>run</goal></goals>
            <configuration>
              <target xmlns:unless="ant:unless">
                <property name="versions" value="${project.build.directory}/lib-versions"/>
                <uptodate property="same.versions" srcfile="${maven.multiModuleProjectDirectory}/pom.xml" targetfile="${versions}"/>
                <sequential unless:set="same.versions">
                  <delete dir="${project.build.directory}/lib" quiet="true"/>
                  <touch file="${versions}" verbose="false"/>
                </sequential>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version>
        <configuration>
          <!-- Compiles in Maven's JVM, where javac stays warm; .mvn/jvm.config opens the packages that Error Prone needs. -->
          <showWarnings>true</showWarnings>
          <parameters>true</parameters>
          <compilerArgs>
            <arg>-XDcompilePolicy=simple</arg>
            <arg>--should-stop=ifError=FLOW</arg>
            <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
            <!-- String concatenation with invokedynamic would be linked at every start, which is slow. -->
            <arg>-XDstringConcat=inline</arg>
          </compilerArgs>
        </configuration>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId><version>3.7.0</version>
        <configuration>
          <!-- sqlite-jdbc loads its native library; the heap is bounded because machines are small; processes side by side take different ports -->
          <argLine>--enable-native-access=ALL-UNNAMED -Xmx${test.heap} -Dtest.fork=${surefire.forkNumber} -Dslf4j.internal.verbosity=ERROR ${test.jvm} ${test.machine.options} ${test.agent}</argLine>
          <!-- Tests use non-ASCII file names, which a JVM in the C locale cannot open. The launcher also selects UTF-8. -->
          <environmentVariables><LC_ALL>C.UTF-8</LC_ALL></environmentVariables>
          <systemPropertyVariables>
            <test.share>${test.share}</test.share>
            <test.reruns>${test.reruns}</test.reruns>
          </systemPropertyVariables>
          <rerunFailingTestsCount>${test.reruns}</rerunFailingTestsCount>
          <excludedGroups>${test.excluded}</excludedGroups>
          <!-- The second pattern is Surefire's default: a nested class runs with its outer class. -->
          <excludes><exclude>${test.static}</exclude><exclude>**/*$*</exclude></excludes>
          <trimStackTrace>false</trimStackTrace>
          <forkCount>${test.forks}</forkCount>
          <reuseForks>true</reuseForks>
          <!-- The default order depends on the file system. -->
          <runOrder>${test.order}</runOrder>
        </configuration>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-enforcer-plugin</artifactId><version>3.8.0</version>
        <executions>
          <execution>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireMavenVersion><version>[3.10,)</version></requireMavenVersion>
                <requireJavaVersion><version>[17,)</version></requireJavaVersion>
                <dependencyConvergence/>
                <requireUpperBoundDeps/>
                <banDuplicatePomDependencyVersions/>
                <bannedDependencies>
                  <searchTransitive>true</searchTransitive>
                  <excludes>
                    <exclude>net.jqwik:*:[1.10,)</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin><groupId>org.codehaus.mojo</groupId><artifactId>versions-maven-plugin</artifactId><version>2.26.1</version></plugin>
    </plugins>
  </build>

  <profiles>
    <!-- -Dchecks: the static checks in place of the other tests; .ci/check uses it. The property also activates api-compatibility and the formatter. -->
    <profile>
      <id>checks</id>
      <activation><property><name>checks</name></property></activation>
      <properties>
        <test>${test.static}</test>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
        <checked.marker>${project.build.directory}/classes-checked</checked.marker>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-enforcer-plugin</artifactId>
            <executions>
              <execution>
                <id>jdk-for-checks</id><goals><goal>enforce</goal></goals>
                <configuration>
                  <rules><requireJavaVersion><version>[25,)</version><message>The checks need JDK 25. Install it in /usr/lib/jvm, where .ci/check finds it.</message></requireJavaVersion></rules>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <!-- The compiler skips a class that is up to date, even if a build without checks has compiled it. A marker file therefore records
               the end of the last checked compilation, and a module with a newer class is compiled again. -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>unchecked-classes</id><phase>initialize</phase><goals><goal>run</goal></goals>
                <configuration>
                  <target xmlns:unless="ant:unless">
                    <fileset id="classes" dir="${project.build.directory}" includes="classes/**/*.class,test-classes/**/*.class"/>
                    <uptodate property="checked" targetfile="${checked.marker}"><srcfiles refid="classes"/></uptodate>
                    <delete unless:set="checked"><fileset refid="classes"/></delete>
                  </target>
                </configuration>
              </execution>
              <execution>
                <id>checked-classes</id><phase>process-test-classes</phase><goals><goal>run</goal></goals>
                <configuration><target><touch file="${checked.marker}" verbose="false"/></target></configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <compilerArgs combine.children="append">
                <arg>-Xlint:all,-processing,-serial,-classfile,-try</arg>
                <arg>-Xplugin:ErrorProne ${error-prone.options} -XepDisableWarningsInGeneratedCode -XepExcludedPaths:.*/target/generated-sources/.* -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true</arg>
              </compilerArgs>
              <annotationProcessorPaths>
                <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${error-prone.version}</version></path>
                <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
              </annotationProcessorPaths>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Adds the module descriptor to a finished jar, so that the build and the tests use the class path. ModulePathTest checks the descriptors. -->
    <profile>
      <id>module-descriptor</id>
      <activation><file><exists>src/main/module/module-info.java</exists></file></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.moditect</groupId><artifactId>moditect-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>module-descriptor</id><phase>package</phase><goals><goal>add-module-info</goal></goals>
                <configuration>
                  <overwriteExistingFiles>true</overwriteExistingFiles>
                  <failOnWarning>false</failOnWarning>
                  <jvmVersion>base</jvmVersion>
                  <module><moduleInfoFile>${project.basedir}/src/main/module/module-info.java</moduleInfoFile></module>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <!-- ModiTect leaves the jar readable only by its owner, and a service runs as another user. -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>readable-jar</id><phase>package</phase><goals><goal>run</goal></goals>
                <configuration>
                  <target><chmod file="${project.build.directory}/${project.build.finalName}.jar" perm="a+r"/></target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Modules that only test. They need the other modules' test jars, which -Dnode.only omits. -->
    <profile>
      <id>tests</id>
      <activation><property><name>!node.only</name></property></activation>
      <modules>
        <!-- a module without a folder: Spotless checks only files below its own POM -->
        <module>format-pom.xml</module>
        <module>testing/test-support</module>
        <module>jepsen-style-tests</module>
        <module>testing/system-tests</module>
        <module>benchmarks</module>
      </modules>
    </profile>
    <!-- -Dnode.only: neither fetches nor compiles the tests; the launcher uses it to build a node in a fresh clone -->
    <profile>
      <id>node-only</id>
      <activation><property><name>node.only</name></property></activation>
      <properties>
        <maven.test.skip>true</maven.test.skip>
      </properties>
    </profile>

    <!-- Reports the changes to a module's API since the previous release, for ApiChangesTest: docs/development/releasing.md -->
    <profile>
      <id>api-compatibility</id>
      <activation>
        <property><name>checks</name></property>
        <file><exists>${basedir}/src/test/api-baseline.jar</exists></file>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>com.github.siom79.japicmp</groupId><artifactId>japicmp-maven-plugin</artifactId><version>1.1.0</version>
            <configuration>
              <oldVersion><file><path>${project.basedir}/src/test/api-baseline.jar</path></file></oldVersion>
              <newVersion><file><path>${project.build.directory}/${project.build.finalName}.jar</path></file></newVersion>
              <parameter>
                <accessModifier>protected</accessModifier>
                <onlyModified>true</onlyModified>
                <!-- A baseline lacks the release's internal classes, which private methods still name. -->
                <ignoreMissingClassesByRegularExpressions><pattern>io\.quorlite\..*</pattern></ignoreMissingClassesByRegularExpressions>
                <skipHtmlReport>true</skipHtmlReport>
                <skipMarkdownReport>true</skipMarkdownReport>
              </parameter>
            </configuration>
            <executions><execution><phase>verify</phase><goals><goal>cmp</goal></goals></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- -Psources: builds source and Javadoc jars without installing -->
    <profile>
      <id>sources</id>
      <properties><sources.phase>package</sources.phase></properties>
    </profile>

    <!-- -Pfull: also the slow tests, and more seeds and sequences -->
    <profile>
      <id>full</id>
      <properties>
        <test.share>0.15</test.share>
        <test.excluded>hunt</test.excluded>
        <test.forks>${test.forks.full}</test.forks>
      </properties>
    </profile>

    <!-- -Phunt: every test at full length, without reruns; .ci/hunt uses it with a new -Dtest.seed in each round -->
    <profile>
      <id>hunt</id>
      <properties>
        <test.share>1</test.share>
        <test.excluded>none</test.excluded>
        <test.forks>${test.forks.full}</test.forks>
        <test.reruns>0</test.reruns>
      </properties>
    </profile>

    <!-- -Pacceptance: only the classes named *IT in system-tests; .ci/acceptance uses it -->
    <profile>
      <id>acceptance</id>
      <properties>
        <skipTests>true</skipTests>
        <test.excluded>hunt</test.excluded>
      </properties>
    </profile>

    <!-- -Pdist: also an archive of the node agent with a Java runtime, in dist/target -->
    <profile>
      <id>dist</id>
      <modules><module>dist</module></modules>
    </profile>

    <!-- -Dsecond.jdk=<its home>: repeats the tests with the annotation JdkSensitive on another JDK -->
    <profile>
      <id>second-jdk</id>
      <activation><property><name>second.jdk</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>second-jdk</id><phase>test</phase><goals><goal>test</goal></goals>
                <configuration>
                  <jvm>${second.jdk}/bin/java</jvm>
                  <environmentVariables><JAVA_HOME>${second.jdk}</JAVA_HOME></environmentVariables>
                  <reportsDirectory>${project.build.directory}/surefire-reports-second-jdk</reportsDirectory>
                  <groups>jdk-sensitive</groups>
                  <!-- each further JVM would take longer to warm up than to run its share of these tests -->
                  <forkCount>1</forkCount>
                  <systemPropertyVariables><test.share>0.1</test.share></systemPropertyVariables>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
