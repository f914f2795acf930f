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

  <artifactId>rondo-storage</artifactId>
  <name>Rondo :: storage</name>
  <description>One node's data: entries, versions, rows, RocksDB, expiry.</description>

  <properties>
    <!-- these tests often wait for the disk, and a second process would compile the same code again -->
    <rondo.test.jvm>${rondo.short.jvm} ${rondo.side.by.side} -Djunit.jupiter.execution.parallel.config.dynamic.factor=2 -Djunit.jupiter.execution.parallel.config.dynamic.max-pool-size-factor=1</rondo.test.jvm>
  </properties>

  <dependencies>
    <dependency>
      <groupId>com.dynatrace.hash4j</groupId>
      <artifactId>hash4j</artifactId>
    </dependency>
    <dependency>
      <groupId>com.github.luben</groupId>
      <artifactId>zstd-jni</artifactId>
    </dependency>
    <dependency>
      <groupId>org.rocksdb</groupId>
      <artifactId>rocksdbjni</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- for the tests of the other modules -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <includes>
                <include>META-INF/services/*</include>
                <include>dev/rondo/storage/Effort.class</include>
                <include>dev/rondo/storage/Patience.class</include>
                <include>dev/rondo/storage/Prerequisites.class</include>
                <include>dev/rondo/storage/RandomSeed*.class</include>
                <include>dev/rondo/storage/SimilarValues.class</include>
                <include>dev/rondo/storage/WorkingTree.class</include>
                <include>dev/rondo/storage/engine/StoreCeilings*.class</include>
                <include>dev/rondo/storage/version/Format10Notes.class</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
