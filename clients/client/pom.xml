<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.rondo</groupId>
    <artifactId>rondo-clients</artifactId>
    <version>0.5.0</version>
  </parent>

  <artifactId>rondo-client</artifactId>
  <name>Rondo :: clients :: client</name>
  <description>Failover, safe retries and consistency levels for Lettuce and Jedis.</description>

  <dependencies>
    <!-- an application brings one of the two, in its own version -->
    <dependency>
      <groupId>io.lettuce</groupId>
      <artifactId>lettuce-core</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>redis.clients</groupId>
      <artifactId>jedis</artifactId>
      <scope>provided</scope>
    </dependency>

    <dependency>
      <groupId>dev.rondo</groupId>
      <artifactId>rondo-junit</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
