<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.rondo</groupId>
    <artifactId>rondo</artifactId>
    <version>0.5.0</version>
  </parent>

  <artifactId>rondo-server-parent</artifactId>
  <packaging>pom</packaging>
  <name>Rondo :: server</name>
  <description>Redis's commands on top of the cluster, and the program that runs them.</description>

  <!-- In reading order: each uses only those before it. "-pl server" selects none of them. -->
  <modules>
    <module>formats</module>
    <module>core</module>
    <module>commands</module>
    <module>frontend</module>
    <module>admin</module>
    <module>tools</module>
    <module>node</module>
    <!-- not shipped -->
    <module>simulation</module>
    <module>benchmarks</module>
  </modules>

  <properties>
    <!-- whole nodes often wait, and a second process would compile the same code again -->
    <rondo.test.jvm>${rondo.short.jvm} ${rondo.side.by.side}</rondo.test.jvm>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.rondo</groupId>
        <artifactId>rondo-formats</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.rondo</groupId>
        <artifactId>rondo-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.rondo</groupId>
        <artifactId>rondo-commands</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.rondo</groupId>
        <artifactId>rondo-frontend</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.rondo</groupId>
        <artifactId>rondo-admin</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.rondo</groupId>
        <artifactId>rondo-tools</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.rondo</groupId>
        <artifactId>rondo-server</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <!-- what the tests of all modules share -->
    <dependency>
      <groupId>dev.rondo</groupId>
      <artifactId>rondo-storage</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <!-- for the tests of later modules, and of redis-compat-tests -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <executions>
            <execution>
              <id>fixtures</id>
              <goals>
                <goal>test-jar</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <id>default-test</id>
            <configuration>
              <systemPropertyVariables>
                <junit.jupiter.execution.parallel.config.strategy>fixed</junit.jupiter.execution.parallel.config.strategy>
                <junit.jupiter.execution.parallel.config.fixed.parallelism>4</junit.jupiter.execution.parallel.config.fixed.parallelism>
                <junit.jupiter.execution.parallel.config.fixed.max-pool-size>4</junit.jupiter.execution.parallel.config.fixed.max-pool-size>
                <junit.jupiter.testclass.order.default>org.junit.jupiter.api.ClassOrderer$OrderAnnotation</junit.jupiter.testclass.order.default>
                <!-- each TLS context encrypts its key in memory, by default with 10,000 rounds -->
                <keystore.pkcs12.keyPbeIterationCount>1</keystore.pkcs12.keyPbeIterationCount>
              </systemPropertyVariables>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
