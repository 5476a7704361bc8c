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
  <artifactId>system-tests</artifactId>
  <name>Quorlite: system tests</name>
  <description>Tests of the whole product with real processes: commands, docs, packages, upgrades and Kubernetes.</description>

  <properties>
    <module.name>io.quorlite.systemtests</module.name>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- These tests mostly wait for other processes. -->
    <test.forks.full>3</test.forks.full>
    <skipTests>false</skipTests>
    <!-- Keeps the CDS archive of the build under test out of the user's cache. -->
    <agent.cache>${project.build.directory}/classes-cache</agent.cache>
    <!-- the quick tests start too few nodes for that archive to pay off -->
    <warm-up.skip>true</warm-up.skip>
  </properties>

  <dependencies>
    <!-- starts nodes, and checks histories -->
    <dependency><groupId>io.quorlite</groupId><artifactId>jepsen-style-tests</artifactId><scope>test</scope></dependency>
    <!-- must be built first, because the tests start its launcher -->
    <dependency><groupId>io.quorlite</groupId><artifactId>node-agent</artifactId><scope>test</scope></dependency>
    <!-- must be built first, for ModulePathTest -->
    <dependency><groupId>io.quorlite</groupId><artifactId>quorlite-spring-boot-starter</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <!-- recorded kube-apiserver traffic and its replay code -->
    <dependency><groupId>io.quorlite</groupId><artifactId>etcd-grpc-shim</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.quorlite</groupId><artifactId>quorlite-test-support</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <environmentVariables>
            <NODE_AGENT_CACHE>${agent.cache}</NODE_AGENT_CACHE>
            <NODE_AGENT_HEAP>256m</NODE_AGENT_HEAP>
            <!-- Nodes are too short-lived here for C2, and with its usual settings C1 takes almost half of their CPU time. -->
            <NODE_AGENT_JAVA_OPTIONS>-XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=3 -XX:C1MaxInlineSize=6 ${test.machine.options}</NODE_AGENT_JAVA_OPTIONS>
          </environmentVariables>
        </configuration>
      </plugin>

      <!-- A CDS archive halves the start time of nodes and commands. It is created while this module compiles; tests do not wait for it. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>warm-up</id><phase>initialize</phase><goals><goal>run</goal></goals>
            <configuration>
              <skip>${warm-up.skip}</skip>
              <target>
                <exec executable="${project.basedir}/../../node-agent/bin/node-agent" spawn="true">
                  <arg value="warm-up"/>
                  <env key="NODE_AGENT_CACHE" value="${agent.cache}"/>
                </exec>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- -Pfull: also four acceptance tests with real API servers. They are listed by name, so that a new acceptance test does not lengthen the gate. -->
    <profile>
      <id>full</id>
      <properties><warm-up.skip>${skipTests}</warm-up.skip></properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <includes>
                <include>**/*Test.java</include>
                <include>**/KubeadmNodesIT.java</include>
                <include>**/OneNodeIT.java</include>
                <include>**/ThreeNodeTakeoverIT.java</include>
                <include>**/ThreeNodesIT.java</include>
              </includes>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- -Phunt: every command runs as a process of its own -->
    <profile>
      <id>hunt</id>
      <properties><warm-up.skip>${skipTests}</warm-up.skip></properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <systemPropertyVariables><test.commandsAsProcesses>true</test.commandsAsProcesses></systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- -Pacceptance: only the slow tests with real counterparts, one at a time; .ci/acceptance installs the counterparts -->
    <profile>
      <id>acceptance</id>
      <properties>
        <test.forks>1</test.forks>
        <warm-up.skip>${skipTests}</warm-up.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <includes><include>**/*IT.java</include></includes>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Builds the release archive before the test that needs it. -->
    <profile>
      <id>dist</id>
      <dependencies>
        <dependency>
          <groupId>io.quorlite</groupId><artifactId>quorlite-dist</artifactId><version>${project.version}</version><type>pom</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
