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

  <artifactId>rondo-server-bundle</artifactId>
  <name>Rondo :: clients :: server-bundle</name>
  <description>The server's jars for rondo-junit, inside one resource, so that they stay off the class path.</description>

  <dependencies>
    <!-- only for the order of the build -->
    <dependency>
      <groupId>dev.rondo</groupId>
      <artifactId>rondo-server</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>${maven.multiModuleProjectDirectory}/deploy/licenses</directory>
        <targetPath>dev/rondo/bundle/licenses</targetPath>
      </resource>
    </resources>

    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>${exec-maven-plugin.version}</version>
        <executions>
          <execution>
            <id>keep-natives</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${java.home}/bin/java</executable>
              <arguments>
                <argument>../../scripts/lib/KeepNatives.java</argument>
                <argument>../../server/target/rondo/lib</argument>
                <argument>${project.build.directory}/lib</argument>
                <argument>linux-amd64</argument>
                <argument>linux-arm64</argument>
                <argument>macos-amd64</argument>
                <argument>macos-arm64</argument>
              </arguments>
            </configuration>
          </execution>
          <execution>
            <id>zip-jars</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${java.home}/bin/jar</executable>
              <arguments>
                <argument>--create</argument>
                <argument>--no-compress</argument>
                <argument>--no-manifest</argument>
                <argument>--date=${project.build.outputTimestamp}</argument>
                <argument>--file=${project.build.outputDirectory}/dev/rondo/bundle/server.zip</argument>
                <argument>-C</argument>
                <argument>${project.build.directory}</argument>
                <argument>lib</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- jars are compressed already, and each run of a test unpacks them -->
          <archive>
            <compress>false</compress>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Maven Central requires a jar of Javadoc even without classes -->
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-jar-plugin</artifactId>
            <executions>
              <execution>
                <id>javadoc</id>
                <goals>
                  <goal>jar</goal>
                </goals>
                <configuration>
                  <classifier>javadoc</classifier>
                  <includes>
                    <include>**/README.md</include>
                  </includes>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
