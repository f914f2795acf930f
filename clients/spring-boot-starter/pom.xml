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

  <artifactId>rondo-spring-boot-starter</artifactId>
  <name>Rondo :: clients :: spring-boot-starter</name>
  <description>Failover, safe retries and consistency levels for Spring Boot 3.5 and 4, on Lettuce and Jedis.</description>

  <properties>
    <oldest-spring-boot.version>3.5.16</oldest-spring-boot.version>
    <skipTests>false</skipTests>
    <rondo.skip.shop>${skipTests}</rondo.skip.shop>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.rondo</groupId>
      <artifactId>rondo-client</artifactId>
      <version>${project.version}</version>
    </dependency>

    <!-- an application brings these, in the versions of its Spring Boot -->
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-autoconfigure</artifactId>
      <version>${spring-boot.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.data</groupId>
      <artifactId>spring-data-redis</artifactId>
      <version>${spring-data-redis.version}</version>
      <scope>provided</scope>
    </dependency>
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

    <!-- for src/it/shop -->
    <dependency>
      <groupId>dev.rondo</groupId>
      <artifactId>rondo-junit</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <configuration>
          <java>
            <includes>
              <include>src/**/*.java</include>
            </includes>
          </java>
        </configuration>
      </plugin>
      <!-- installs the artifacts in the local repository, and tests src/it/shop with each Spring Boot -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-invoker-plugin</artifactId>
        <version>${maven-invoker-plugin.version}</version>
        <configuration>
          <skipInstallation>${rondo.skip.shop}</skipInstallation>
          <skipInvocation>${rondo.skip.shop}</skipInvocation>
          <goals>
            <goal>test</goal>
          </goals>
          <mavenOpts>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC</mavenOpts>
          <streamLogsOnFailures>true</streamLogsOnFailures>
        </configuration>
        <executions>
          <execution>
            <id>install-for-shop</id>
            <goals>
              <goal>install</goal>
            </goals>
            <configuration>
              <scope>test</scope>
            </configuration>
          </execution>
          <execution>
            <id>boot-3</id>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <cloneProjectsTo>${project.basedir}/target/boot-3</cloneProjectsTo>
              <filterProperties>
                <boot.version>${oldest-spring-boot.version}</boot.version>
              </filterProperties>
            </configuration>
          </execution>
          <execution>
            <id>boot-4</id>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <cloneProjectsTo>${project.basedir}/target/boot-4</cloneProjectsTo>
              <filterProperties>
                <boot.version>${spring-boot.version}</boot.version>
              </filterProperties>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- -Dtest names all tests that run -->
    <profile>
      <id>chosen-tests</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <rondo.skip.shop>true</rondo.skip.shop>
      </properties>
    </profile>
  </profiles>
</project>
