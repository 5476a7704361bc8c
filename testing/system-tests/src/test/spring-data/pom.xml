<?xml version="1.0" encoding="UTF-8"?>
<!-- The application that SpringDataIT runs. Not a module of Quorlite's build. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>4.2.1</version>
    <relativePath/>
  </parent>
  <groupId>com.example</groupId>
  <artifactId>comparison</artifactId>
  <version>1</version>

  <repositories>
    <repository><id>quorlite</id><url>${quorlite.repository}</url></repository>
  </repositories>

  <properties>
    <sqlite-jdbc.version>3.55.0.0</sqlite-jdbc.version> <!-- the version of Spring Boot 3.5 is too old -->
  </properties>

  <dependencies>
    <dependency><groupId>io.quorlite</groupId><artifactId>quorlite-spring-boot-starter</artifactId><version>${quorlite.version}</version></dependency>
    <dependency><groupId>io.quorlite</groupId><artifactId>datastore-client</artifactId><version>${quorlite.version}</version></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-data-jpa</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-data-jdbc</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-data-jpa-test</artifactId></dependency>
    <dependency><groupId>org.hibernate.orm</groupId><artifactId>hibernate-community-dialects</artifactId></dependency>
    <dependency><groupId>com.h2database</groupId><artifactId>h2</artifactId></dependency>
  </dependencies>
</project>
