<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>dev.rondo</groupId>
  <artifactId>rondo</artifactId>
  <version>0.5.0</version>
  <packaging>pom</packaging>

  <name>Rondo</name>
  <description>A session store with Redis's protocol and no single point of failure.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <!-- server knows cluster and resp, cluster knows storage; resp and storage know no sibling.
       clients and redis-compat-tests run what server packaged. -->
  <modules>
    <module>resp</module>
    <module>storage</module>
    <module>cluster</module>
    <module>server</module>
    <module>clients</module>
    <module>redis-compat-tests</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- only the modules in clients are published, by their profile "release" -->
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- one fixed time in all archives, so that equal sources give equal jars -->
    <project.build.outputTimestamp>2025-01-01T00:00:00Z</project.build.outputTimestamp>

    <!-- where each module builds; -Pfast builds elsewhere, so that its unchecked classes are never
         taken for checked ones -->
    <rondo.build.directory>${project.basedir}/target</rondo.build.directory>
    <!-- tests tagged so are left out; -Pslow runs them all -->
    <rondo.excluded.tags>slow</rondo.excluded.tags>
    <!-- whether tests run all their seeds, rounds and pairings -->
    <rondo.slow>false</rondo.slow>
    <!-- further options of the test JVMs; -Pcoverage adds its agent here -->
    <argLine></argLine>
    <!-- lets the test classes of a process run side by side; several may block in the common pool -->
    <rondo.side.by.side>-Djunit.jupiter.execution.parallel.enabled=true -Djunit.jupiter.execution.parallel.mode.classes.default=concurrent -Djava.util.concurrent.ForkJoinPool.common.parallelism=16</rondo.side.by.side>
    <!-- tests are too short for the optimizing compiler and a concurrent collector to pay off -->
    <rondo.short.jvm>-Xms1g -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -XX:+UseSerialGC -XX:MetaspaceSize=256m</rondo.short.jvm>
    <rondo.test.jvm>${rondo.short.jvm}</rondo.test.jvm>
    <!-- simulations need throughput, and pauses do not matter in virtual time -->
    <rondo.simulation.jvm>-Xms1g -XX:+UseParallelGC</rondo.simulation.jvm>

    <!-- libraries -->
    <aws-sdk.version>2.61.10</aws-sdk.version>
    <jspecify.version>1.0.1</jspecify.version>
    <logback.version>1.6.10</logback.version>
    <!-- the newest release of which luajava, lua51 and the natives can all be resolved -->
    <luajava.version>4.0.2</luajava.version>
    <micrometer.version>1.18.1</micrometer.version>
    <!-- before an upgrade, check that the epoll jars exist: 4.2.19 and 4.2.20 first came without linux-x86_64 -->
    <netty.version>4.2.22.Final</netty.version>
    <gson.version>2.15.0</gson.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <hash4j.version>0.32.0</hash4j.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <jagged.version>1.0.0</jagged.version>
    <picocli.version>4.7.7</picocli.version>
    <redis-replicator.version>3.11.0</redis-replicator.version>
    <rocksdb.version>11.14.0</rocksdb.version>
    <slf4j.version>2.0.20</slf4j.version>
    <zstd.version>1.6.0-3</zstd.version>

    <!-- test libraries -->
    <archunit.version>1.5.1</archunit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.4.1</awaitility.version>
    <bucket4j.version>8.19.0</bucket4j.version>
    <commons-logging.version>1.4.0</commons-logging.version>
    <jakarta.servlet.version>6.1.0</jakarta.servlet.version>
    <jazzer.version>0.30.0</jazzer.version>
    <jedis.version>8.0.2</jedis.version>
    <junit.version>6.1.3</junit.version>
    <lettuce.version>7.9.0.RELEASE</lettuce.version>
    <reactor.version>3.9.1</reactor.version>
    <redisson.version>4.9.0</redisson.version>
    <resilience4j.version>2.4.0</resilience4j.version>
    <spring.version>7.1.1</spring.version>
    <spring-boot.version>4.2.1</spring-boot.version>
    <spring-data-redis.version>4.2.1</spring-data-redis.version>
    <spring-session.version>4.2.0</spring-session.version>

    <!-- checks -->
    <error-prone.version>2.54.0</error-prone.version>
    <google-java-format.version>2.0.0</google-java-format.version>
    <jacoco.version>0.8.16</jacoco.version>
    <nullaway.version>0.14.4</nullaway.version>

    <!-- build plugins -->
    <central-publishing-maven-plugin.version>0.12.0</central-publishing-maven-plugin.version>
    <exec-maven-plugin.version>3.8.1</exec-maven-plugin.version>
    <flatten-maven-plugin.version>1.10.2</flatten-maven-plugin.version>
    <maven-clean-plugin.version>3.5.0</maven-clean-plugin.version>
    <maven-compiler-plugin.version>3.16.0</maven-compiler-plugin.version>
    <maven-dependency-plugin.version>3.11.0</maven-dependency-plugin.version>
    <maven-deploy-plugin.version>3.2.0</maven-deploy-plugin.version>
    <maven-enforcer-plugin.version>3.8.0</maven-enforcer-plugin.version>
    <maven-gpg-plugin.version>3.2.8</maven-gpg-plugin.version>
    <maven-install-plugin.version>3.2.0</maven-install-plugin.version>
    <maven-invoker-plugin.version>3.11.0</maven-invoker-plugin.version>
    <maven-jar-plugin.version>3.5.1</maven-jar-plugin.version>
    <maven-javadoc-plugin.version>3.12.0</maven-javadoc-plugin.version>
    <maven-resources-plugin.version>3.5.0</maven-resources-plugin.version>
    <maven-source-plugin.version>3.5.0</maven-source-plugin.version>
    <maven-surefire-plugin.version>3.7.0</maven-surefire-plugin.version>
    <spotless-maven-plugin.version>3.12.0</spotless-maven-plugin.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- our modules -->
      <dependency>
        <groupId>dev.rondo</groupId>
        <artifactId>rondo-resp</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.rondo</groupId>
        <artifactId>rondo-storage</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.rondo</groupId>
        <artifactId>rondo-cluster</artifactId>
        <version>${project.version}</version>
      </dependency>

      <!-- sets of libraries that name their own versions -->
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-bom</artifactId>
        <version>${micrometer.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>bom</artifactId>
        <version>${aws-sdk.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>

      <!-- libraries -->
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <dependency>
        <!-- follows a Redis as its replica, for rondo import -->
        <groupId>com.moilioncircle</groupId>
        <artifactId>redis-replicator</artifactId>
        <version>${redis-replicator.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.errorprone</groupId>
        <artifactId>error_prone_annotations</artifactId>
        <version>${error-prone.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.code.gson</groupId>
        <artifactId>gson</artifactId>
        <version>${gson.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcpkix-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <groupId>com.exceptionfactory.jagged</groupId>
        <artifactId>jagged-api</artifactId>
        <version>${jagged.version}</version>
      </dependency>
      <dependency>
        <groupId>com.exceptionfactory.jagged</groupId>
        <artifactId>jagged-framework</artifactId>
        <version>${jagged.version}</version>
      </dependency>
      <dependency>
        <groupId>com.exceptionfactory.jagged</groupId>
        <artifactId>jagged-x25519</artifactId>
        <version>${jagged.version}</version>
      </dependency>
      <dependency>
        <groupId>com.dynatrace.hash4j</groupId>
        <artifactId>hash4j</artifactId>
        <version>${hash4j.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <!-- the percentiles of rondo bench; Micrometer needs it anyway -->
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>${hdrhistogram.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>party.iroiro.luajava</groupId>
        <artifactId>luajava</artifactId>
        <version>${luajava.version}</version>
      </dependency>
      <dependency>
        <groupId>party.iroiro.luajava</groupId>
        <artifactId>lua51</artifactId>
        <version>${luajava.version}</version>
      </dependency>
      <dependency>
        <groupId>party.iroiro.luajava</groupId>
        <artifactId>lua51-platform</artifactId>
        <version>${luajava.version}</version>
        <classifier>natives-desktop</classifier>
      </dependency>
      <dependency>
        <groupId>com.github.luben</groupId>
        <artifactId>zstd-jni</artifactId>
        <version>${zstd.version}</version>
      </dependency>
      <dependency>
        <groupId>org.rocksdb</groupId>
        <artifactId>rocksdbjni</artifactId>
        <version>${rocksdb.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>

      <!-- test libraries -->
      <dependency>
        <groupId>com.bucket4j</groupId>
        <artifactId>bucket4j_jdk17-lettuce</artifactId>
        <version>${bucket4j.version}</version>
      </dependency>
      <dependency>
        <!-- guides the long runs of scripts/dev/fuzz by coverage -->
        <groupId>com.code-intelligence</groupId>
        <artifactId>jazzer</artifactId>
        <version>${jazzer.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit-junit6</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>io.lettuce</groupId>
        <artifactId>lettuce-core</artifactId>
        <version>${lettuce.version}</version>
      </dependency>
      <dependency>
        <groupId>jakarta.servlet</groupId>
        <artifactId>jakarta.servlet-api</artifactId>
        <version>${jakarta.servlet.version}</version>
      </dependency>
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>org.awaitility</groupId>
        <artifactId>awaitility</artifactId>
        <version>${awaitility.version}</version>
      </dependency>
      <dependency>
        <groupId>org.redisson</groupId>
        <artifactId>redisson</artifactId>
        <version>${redisson.version}</version>
      </dependency>
      <dependency>
        <groupId>org.springframework</groupId>
        <artifactId>spring-web</artifactId>
        <version>${spring.version}</version>
      </dependency>
      <dependency>
        <groupId>org.springframework.session</groupId>
        <artifactId>spring-session-data-redis</artifactId>
        <version>${spring-session.version}</version>
      </dependency>
      <dependency>
        <groupId>redis.clients</groupId>
        <artifactId>jedis</artifactId>
        <version>${jedis.version}</version>
      </dependency>

      <!-- what the test libraries bring in more than one version of -->
      <dependency>
        <groupId>commons-logging</groupId>
        <artifactId>commons-logging</artifactId>
        <version>${commons-logging.version}</version>
      </dependency>
      <dependency>
        <groupId>io.projectreactor</groupId>
        <artifactId>reactor-core</artifactId>
        <version>${reactor.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <!-- every module: annotations for nulls and locks, and the same tools to test with -->
  <dependencies>
    <dependency>
      <groupId>com.google.errorprone</groupId>
      <artifactId>error_prone_annotations</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <directory>${rondo.build.directory}</directory>

    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>${maven-clean-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>${maven-dependency-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>${maven-deploy-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>${maven-install-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>${maven-resources-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>${maven-jar-plugin.version}</version>
          <configuration>
            <forceCreation>true</forceCreation>
            <!-- Maven resolves test jars even with -Dmaven.test.skip, so they must exist, if empty -->
            <skip>false</skip>
            <archive>
              <addMavenDescriptor>false</addMavenDescriptor>
            </archive>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>${maven-compiler-plugin.version}</version>
        <configuration>
          <parameters>true</parameters>
          <showWarnings>true</showWarnings>
          <compilerArgs>
            <arg>-Xlint:all,-processing</arg>
            <arg>-Werror</arg>
            <!-- Error Prone refuses to run without these two -->
            <arg>-XDcompilePolicy=simple</arg>
            <arg>--should-stop=ifError=FLOW</arg>
          </compilerArgs>
          <!-- null checks are for main code: JUnit sets the fields of a test after its construction -->
          <compilerArgument>-Xplugin:ErrorProne -Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=dev.rondo</compilerArgument>
          <testCompilerArgument>-Xplugin:ErrorProne -Xep:NullAway:OFF</testCompilerArgument>
          <annotationProcessorPaths>
            <path>
              <groupId>com.google.errorprone</groupId>
              <artifactId>error_prone_core</artifactId>
              <version>${error-prone.version}</version>
            </path>
            <path>
              <groupId>com.uber.nullaway</groupId>
              <artifactId>nullaway</artifactId>
              <version>${nullaway.version}</version>
            </path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>

      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>${spotless-maven-plugin.version}</version>
        <configuration>
          <java>
            <!-- also orders the imports and removes the unused ones -->
            <googleJavaFormat>
              <version>${google-java-format.version}</version>
              <reflowLongStrings>false</reflowLongStrings>
            </googleJavaFormat>
          </java>
        </configuration>
        <executions>
          <execution>
            <id>format-check</id>
            <phase>verify</phase>
            <goals>
              <goal>check</goal>
            </goals>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>${maven-enforcer-plugin.version}</version>
        <executions>
          <execution>
            <id>sane-build</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>[25,)</version>
                  <message>Rondo needs a JDK, 25 or newer.</message>
                </requireJavaVersion>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                  <message>Rondo needs Maven 3.10 or newer.</message>
                </requireMavenVersion>
                <dependencyConvergence/>
                <banDuplicatePomDependencyVersions/>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>${maven-surefire-plugin.version}</version>
        <configuration>
          <argLine>@{argLine} ${rondo.test.jvm} -Djava.awt.headless=true --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -Dio.netty.leakDetection.level=paranoid -Dio.netty.leakDetection.targetRecords=0</argLine>
          <excludedGroups>${rondo.excluded.tags}</excludedGroups>
          <redirectTestOutputToFile>true</redirectTestOutputToFile>
          <reportsDirectory>${project.basedir}/target/surefire-reports</reportsDirectory>
          <systemPropertyVariables>
            <!-- for RandomSeed.Report -->
            <junit.jupiter.extensions.autodetection.enabled>true</junit.jupiter.extensions.autodetection.enabled>
            <rondo.slow>${rondo.slow}</rondo.slow>
          </systemPropertyVariables>
          <trimStackTrace>false</trimStackTrace>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- builds without the checks of scripts/dev/lint; scripts/start and scripts/test use it -->
    <profile>
      <id>fast</id>
      <properties>
        <rondo.build.directory>${project.basedir}/target/fast</rondo.build.directory>
        <enforcer.skip>true</enforcer.skip>
        <spotless.check.skip>true</spotless.check.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <showWarnings>false</showWarnings>
              <compilerArgs combine.self="override">
                <!-- a node starts sooner without linking each concatenation at run time -->
                <arg>-XDstringConcat=inline</arg>
              </compilerArgs>
              <compilerArgument combine.self="override"/>
              <testCompilerArgument combine.self="override"/>
              <annotationProcessorPaths combine.self="override"/>
              <proc>none</proc>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- all tests, those tagged "slow" too -->
    <profile>
      <id>slow</id>
      <properties>
        <rondo.excluded.tags/>
        <rondo.slow>true</rondo.slow>
      </properties>
    </profile>

    <!-- for scripts/dev/coverage, which adds the nodes' processes and writes one report for all modules -->
    <profile>
      <id>coverage</id>
      <properties>
        <rondo.coverage>${maven.multiModuleProjectDirectory}/target/coverage</rondo.coverage>
        <argLine>-javaagent:${rondo.coverage}/agent.jar=includes=dev.rondo.*,destfile=${rondo.coverage}/data/tests.exec</argLine>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>fetch-jacoco</id>
                <inherited>false</inherited>
                <phase>validate</phase>
                <goals>
                  <goal>copy</goal>
                </goals>
                <configuration>
                  <outputDirectory>${rondo.coverage}</outputDirectory>
                  <artifactItems>
                    <artifactItem>
                      <groupId>org.jacoco</groupId>
                      <artifactId>org.jacoco.agent</artifactId>
                      <version>${jacoco.version}</version>
                      <classifier>runtime</classifier>
                      <destFileName>agent.jar</destFileName>
                    </artifactItem>
                    <artifactItem>
                      <groupId>org.jacoco</groupId>
                      <artifactId>org.jacoco.cli</artifactId>
                      <version>${jacoco.version}</version>
                      <classifier>nodeps</classifier>
                      <destFileName>cli.jar</destFileName>
                    </artifactItem>
                  </artifactItems>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
