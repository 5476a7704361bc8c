<?xml version="1.0" encoding="UTF-8"?>
<!-- A program of somebody else's: it knows the library's coordinates and nothing of this repository. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.example</groupId>
  <artifactId>greeter</artifactId>
  <version>1</version>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.quorlite</groupId>
        <artifactId>datastore-bom</artifactId>
        <version>0.7.0-SNAPSHOT</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.quorlite</groupId>
      <artifactId>datastore-core</artifactId>
    </dependency>
  </dependencies>
</project>
